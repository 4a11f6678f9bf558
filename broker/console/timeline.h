#pragma once
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/console/json.h"
#include "common/base/time.h"
#include "common/kafka/messages/backups.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace broker::console {

/// The last hour's changes of brokers, leaders and ISRs, and the balancer's moves, as this node has
/// seen them. Pure. Its size is bounded: similar changes in quick succession are merged into one
/// entry, which names only a few of its partitions.
class Timeline {
  public:
    static constexpr base::TimestampMs retention_ms = 3'600'000;
    static constexpr size_t max_entries = 500;
    static constexpr size_t max_examples = 20;
    /// Changes this far apart are not merged.
    static constexpr base::TimestampMs merge_window_ms = 5000;
    /// The moves of this period share an entry, so that thousands don't evict the other entries.
    static constexpr base::TimestampMs moves_window_ms = 60'000;
    static constexpr size_t max_move_examples = 100;

    explicit Timeline(base::TimestampMs now) : since_(now) {}

    void apply(const metadata::Image&, const metadata::Delta&, base::TimestampMs now);
    /// `id` is -1 if no controller is known.
    void set_controller(int32_t id, base::TimestampMs now);

    /// Lists the entries, newest first, and among them the backups of that time.
    Json json(base::TimestampMs now, const std::vector<kafka::BackupSummary>& backups = {});

  private:
    enum class Kind : uint8_t {
        started,     // a new process registered
        serving,     // unfenced
        stopping,    // requested a controlled shutdown
        stopped,     // fenced after a controlled shutdown
        lost,        // fenced without a controlled shutdown
        removed,     // unregistered
        drained,     // broker.drained was set
        undrained,   // broker.drained was cleared
        controller,  // became the active controller; -1: there is none
        led,         // became the leader; `before` is the previous one, or -1
        unclean,     // the same, by an unclean election
        offline,     // no leader; `before` is the previous one
        left,        // left the ISR
        joined,      // joined the ISR
        leaving,     // broker.leaving was set
        staying,     // broker.leaving was cleared
        cordoned,    // without leaving
        uncordoned,
        move_begun,  // by the balancer; `reason` completes "because"
        move_finished,
        move_cancelled,
        reordered,  // the balancer chose another preferred leader
        topic_deleted,
        topic_undeleted,
        backup,  // `reason` is its text
        incomplete_backup,
    };
    struct Change {
        Kind kind{};
        int32_t broker = -1;
        int32_t before = -1;
        std::string reason = {};

        auto operator<=>(const Change&) const = default;
    };
    struct Entry {
        base::TimestampMs at = 0;
        base::TimestampMs until = 0;        // when the last change was added
        std::map<Change, size_t> changes;   // number of affected partitions, or 1
        std::vector<std::string> examples;  // some partitions, with their changes
        size_t partitions = 0;              // all changed partitions
        bool has_moves = false;             // and no other changes
    };

    static void compare(const metadata::Broker* before, const metadata::Broker* after, Entry&);
    static void compare(const metadata::Image&, const std::string& topic,
                        const metadata::Partition& before, const metadata::Partition& after,
                        Entry&);
    static void compare_flags(const metadata::Image& before, const metadata::Image& after,
                              base::BrokerId, Entry&);
    static void compare_moves(const std::string& topic, const metadata::Partition& before,
                              const metadata::Partition& after, bool reordered, Entry&);
    static Entry topic_changes(const metadata::Delta&, base::TimestampMs now);
    static Entry entry_of(const kafka::BackupSummary&);
    static bool can_merge(const Entry& last, const Entry& next);
    static std::string text_of(const Change&, size_t partitions);
    static const char* level_of(const Change&);
    static const char* name_of(Kind);
    void add(Entry);
    void expire(base::TimestampMs now);

    const base::TimestampMs since_;
    std::deque<Entry> entries_;
    std::optional<int32_t> controller_;  // unset until set_controller()
};

}  // namespace broker::console
