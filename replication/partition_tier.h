#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/function.h"
#include "common/base/tier.h"
#include "common/kafka/errors.h"
#include "replication/replica/local_log.h"
#include "replication/replica/replica.h"
#include "storage/log.h"

namespace tiering {
struct Context;
}

namespace replication {

/// The records of a partition that precede its log, in the bucket. Replication knows only the log,
/// and clients see both as one. Only the leader reads and changes the tier. Part of its Partition,
/// and used on the same shard. See docs/decisions/0061-the-tier-lies-in-front-of-the-log.md.
class PartitionTier {
  public:
    /// The batches to search for a timestamp, before the log is searched.
    struct Search {
        base::TimestampMs target = -1;
        storage::PostponedSearches batches;
    };
    struct Figures {
        uint64_t lag_bytes = 0;  // of the segments that are ready to be uploaded
        bool writes_fail = false;
        bool reads_fail = false;
    };
    struct Usage {
        int64_t bytes = 0;         // in the bucket; -1: the manifest is not loaded
        int64_t lost_offsets = 0;  // that a restore has given up
    };
    /// As a timestamp to search for: the largest one.
    static constexpr base::TimestampMs max_timestamp = -3;

    /// The parts of the partition that the tier reads. They outlive its use, and need not be
    /// constructed before it.
    struct Local {
        const base::TopicPartition& id;
        base::BrokerId self;
        const storage::Log& log;
        const replica::Replica& replica;
        const base::Status& failure;  // of the partition; the log keeps its own
        /// Reports the offset of damage that an upload has found. It may be empty.
        base::Function<void(base::Offset)>& suspect;
    };

    explicit PartitionTier(const Local&);
    ~PartitionTier();

    /// Call before the first assignment. Without it the tier is neither read nor changed.
    void connect(tiering::Context* context) { context_ = context; }

    const base::Tier& committed() const { return tier_; }
    bool is_enabled() const { return config_.enabled; }
    /// The log start offset that clients see.
    base::Offset start() const;
    /// Whether the offset is in the bucket and not on disk.
    bool has_only(base::Offset) const;
    /// Nullopt unless this replica leads a partition that is or was tiered.
    std::optional<Figures> figures() const;
    /// Zero unless this replica leads.
    Usage usage() const;

    // For offsets that has_only() accepts. While the store is unavailable, nothing is ever loaded.

    /// Whether read() would return records or an error. If not, their download is started.
    bool is_loaded(base::Offset) const;
    /// Calls `done` later on the partition's shard: once is_loaded(), or after
    /// remote.fetch.max.wait.ms.
    void load(base::Offset, base::Function<void()> done) const;
    /// As storage::Log::read(), but without records unless is_loaded().
    kafka::Outcome<storage::LogRead> read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                                          bool at_least_one) const;
    /// The aborted transactions from a loaded offset on. Lowers `to` to where they are known.
    storage::AbortedSearch aborted(base::Offset from, base::Offset& to) const;

    /// Nullopt while a download is needed, which it starts.
    kafka::Outcome<std::optional<Search>> try_search(base::TimestampMs) const;
    /// Waits for the downloads, for `timeout` or else for remote.list.offsets.request.timeout.ms.
    /// If `done` gets no error, the partition is still open.
    void search(base::TimestampMs, std::optional<std::chrono::milliseconds> timeout,
                base::Function<void(kafka::Outcome<Search>)> done) const;

    // For the partition.

    /// Before the replica gets the assignment.
    void assign(const replica::Assignment&);
    /// After each assignment, and each change of the role.
    void follow_role();
    /// Whether the active segment has expired. Only closed segments are uploaded, and only
    /// uploaded ones are removed.
    bool needs_roll(base::TimestampMs now) const;
    /// Starts the uploads and deletions that are due.
    void tick(base::TimestampMs now);
    void close();
    /// See log_rules.h for these two.
    std::optional<replica::Cut> cut() const;
    base::Offset retention_limit(bool has_local_retention) const;
    /// Whether DeleteRecords must call commit_start() first.
    bool needs_commit(base::Offset start) const { return leader_ && start > this->start(); }
    /// If `done` gets no error, the partition is still open, and has that start.
    void commit_start(base::Offset, base::Function<void(std::optional<kafka::Error>)> done);

  private:
    class Leader;

    const Local local_;
    tiering::Context* context_ = nullptr;
    base::Tier tier_;
    base::TierConfig config_;
    std::shared_ptr<Leader> leader_;
};

}  // namespace replication
