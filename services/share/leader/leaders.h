#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "services/share/leader/moves.h"
#include "services/share/leader/served_partition.h"
#include "services/share/leader/sessions.h"
#include "services/share/leader/stats.h"

namespace share {

/// The share partitions that a broker leads, and its share sessions. A share partition lives on the
/// shard of its topic partition, and is loaded on demand. Must outlive the shards' threads.
class Leaders {
  public:
    Leaders(const ServedPartition::Dependencies&, const Sessions::Options&);

    // From any shard:

    /// `done` runs on `from`, possibly inside the call. See Sessions::update().
    void update_session(io::Shard& from, SessionRequest,
                        base::Function<void(kafka::Outcome<SessionView>)> done);
    /// Releases the records of a session that has ended.
    void release(const SessionView&);
    ConnectionId new_connection_id() { return ++last_connection_id_; }
    /// Ends the sessions that the connection has opened, and releases their records.
    void close_connection(ConnectionId);
    /// Loads the share partition, or else validates it: see ServedPartition::validate().
    void added_to_session(Key);
    /// Stops acquiring records of these partitions until this broker has applied their moves.
    /// `done` runs on `from` once all their acquired records are durably acknowledged or released,
    /// or the moves are applied. Calls may be repeated, and may come late.
    void drain(io::Shard& from, const Moves&, base::Function<void()> done);

    // On the shard of the key's topic partition:

    /// Fails if this broker does not lead the partition.
    kafka::Outcome<std::shared_ptr<ServedPartition>> open(const Key&);
    void acknowledge(const Key&, std::string_view member, std::span<const Acknowledgement>,
                     ServedPartition::Acknowledged);
    /// See ServedPartition::blocked(). Loads nothing.
    std::optional<BlockedPartition> blocked(const Key&);

    // On that shard:

    config::ShareGroupSettings settings(const io::Shard& shard, const std::string& group) const {
        return dependencies_.environment.settings(shard, group);
    }
    LeaderStats stats(const io::Shard&, size_t max_lags) const;
    /// Closes its share partitions for good.
    void stop(const io::Shard&);

  private:
    struct Local {
        Local(io::Shard& own, const Sessions::Options& options, std::atomic<size_t>& total)
            : shard(own), sessions(options, total) {}

        io::Shard& shard;
        Sessions sessions;
        absl::flat_hash_map<Key, std::shared_ptr<ServedPartition>> partitions;
        Moves moves;  // of drain(); maintain() removes those that are applied
        GroupCounts counts;
        std::vector<BlockedPartition> blocked;  // as last reported
        std::unique_ptr<io::Timer> timer;       // while there is anything to maintain
        bool stopped = false;
    };

    Local& local_of(const Key&);
    /// Null unless it is cached and usable.
    std::shared_ptr<ServedPartition> find(const Key&);
    kafka::Outcome<replication::Partition*> led_partition(const Key&);
    void drain_shard(Local&, Moves, base::Function<void()> done);
    void remove_applied(Moves&);
    void schedule_maintenance(Local&);
    void maintain(Local&);
    void report_blocked(Local&);

    const ServedPartition::Dependencies dependencies_;
    std::atomic<size_t> session_count_{0};
    std::atomic<ConnectionId> last_connection_id_{0};
    std::vector<std::unique_ptr<Local>> locals_;  // by shard
};

}  // namespace share
