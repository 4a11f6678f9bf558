// Decides which of the groups' positions at the source are committed here.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/time.h"
#include "common/kafka/messages/offset_commit.h"
#include "services/link/notes.h"

namespace links {

struct Position {
    base::Offset offset = 0;
    base::LeaderEpoch leader_epoch = -1;
    std::string metadata = {};
    bool unstable = false;  // a transaction is committing one, so `offset` is unknown
};
using Positions = std::map<NamedPartition, Position>;

/// A group in this cluster.
struct HomeGroup {
    bool has_members = false;
    bool had_members = false;
    Positions positions = {};
    /// Its positions are start offsets. They don't expire, and setting one again would discard the
    /// acknowledgements beyond it.
    bool is_share_group = false;
};

/// A copied partition whose positions are synced.
struct CopiedRange {
    /// Where `reverse` truncated the log, and the first leader epoch after that.
    struct Cut {
        base::Offset offset = 0;
        base::LeaderEpoch epoch = 0;
    };

    base::Offset end = -1;  // the high watermark here; -1: unknown
    std::optional<Cut> cut = {};
};
using CopiedRanges = std::map<NamedPartition, CopiedRange>;

/// The last time that a group's position in a topic was seen to change at the source.
struct PositionChange {
    base::InstantMs at = 0;
    std::string group;
};

/// Begins the note on groups that would skip records, and can't be set back yet.
inline constexpr char cut_positions_note[] =
    "groups with a position in truncated records are set back once their members here have left";

/// The rules:
///
/// - A group that has members here is left alone.
/// - A position is never set past the end of the copy. It is raised as the copy grows.
/// - Its leader epoch is -1: the source's epochs mean nothing here, and a Java consumer stalls if a
///   committed epoch is higher than the partition's.
/// - A position that a consumer committed here is lowered only when the source's changes, which
///   shows that the group still lives there. In doubt, reading twice is better than skipping.
/// - A position in records that `reverse` has cut is always set back. A promotion waits for that.
class PositionSync {
  public:
    /// An unchanged position is committed again after `refresh_ms`, so that it doesn't expire.
    explicit PositionSync(int64_t refresh_ms) : refresh_ms_(refresh_ms) {}

    /// Returns the commit for one group, which has no topics if none is needed. `unsettled`
    /// receives the reasons why a topic's positions can't be final yet, and `remarks` those that
    /// need not delay a promotion.
    kafka::OffsetCommitRequest plan(const std::string& group, const Positions& source,
                                    const HomeGroup&, const CopiedRanges&, base::InstantMs now,
                                    NotesByTopic& unsettled, Notes& remarks);
    /// The last plan of a group was committed in full.
    void on_committed(const kafka::OffsetCommitRequest&, base::InstantMs now);
    /// Forgets all other groups.
    void retain(const std::set<std::string>& groups);

    /// The groups that would skip records, as of their last plans.
    Notes groups_in_cut_records() const;
    /// By topic. A position that is seen for the first time counts as changed.
    const std::map<std::string, PositionChange>& last_changes() const { return last_changes_; }

  private:
    struct Seen {
        base::Offset offset = -1;
        bool overrides = false;  // until it is applied, it replaces even a higher position here
        /// The position here has been brought in line with it. A higher one is then not the link's.
        bool applied = false;
        base::Offset cut_position = -1;  // the position here that waits to be set back
        bool is_cut = false;             // by the last plan, and until it is set back

        /// Whether the position here dates from before the cut, and lies beyond it and `offset`.
        bool is_in_cut_records(const Position& ours, const CopiedRange&) const;

        void settle() {
            overrides = false;
            applied = true;
            is_cut = false;
        }
    };
    struct Group {
        std::map<NamedPartition, Seen> seen;
        std::optional<base::InstantMs> refreshed_at;
        bool refreshing = false;
    };

    Seen& observe(const std::string& group, const NamedPartition&, base::Offset, const CopiedRange&,
                  base::InstantMs now);

    const int64_t refresh_ms_;
    std::map<std::string, Group> groups_;
    std::map<std::string, PositionChange> last_changes_;
};

}  // namespace links
