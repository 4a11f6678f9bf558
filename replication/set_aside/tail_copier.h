#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/base/function.h"
#include "common/kafka/messages/reversal_status.h"
#include "replication/replica/local_log.h"
#include "replication/set_aside/copy.h"
#include "storage/log.h"

namespace replication::set_aside {

class Archive;

/// Copies the records of one partition that a truncation would remove, if they may have been
/// acknowledged, and decides whether the truncation may follow. It also keeps the outcome of a
/// link's reversal. It never changes the log. Used on the log's shard.
///
/// The caller runs begin(), and when the copy has ended: finish(), permits_truncation(), the
/// truncation, and log_outcome(). It stops at the first step that returns false.
class TailCopier {
  public:
    /// A copy that has ended.
    struct Attempt {
        base::Offset from = 0;
        base::Offset end = 0;
        base::Result<Copy> copy;
    };

    /// The references must outlive this.
    TailCopier(const base::TopicPartition& id, const storage::Log& log) : id_(id), log_(log) {}

    /// Without an archive nothing is copied.
    void set_archive(std::shared_ptr<Archive> archive) { archive_ = std::move(archive); }
    /// Follows the reversals of the partition's link.
    void assign(const replica::Copy&);
    /// The space that a reversal needs for the records from `from` on, or its outcome.
    kafka::ReplicaReversal describe_reversal(base::Offset from, base::Offset high_watermark,
                                             bool is_copy) const;

    /// Whether the pool reads the log's tail. The log must not be truncated or moved meanwhile.
    bool is_copying() const { return state_ != State::idle; }
    /// Returns false if there is nothing to copy. Otherwise `done` runs later, on the pool.
    bool begin(const replica::Cut&, base::Offset high_watermark,
               base::Function<void(Attempt)> done);
    /// Call when the role changes: the truncation of a running copy is no longer wanted.
    void cancel();
    /// Returns false, and discards the copy, if it was cancelled.
    bool finish(const Attempt&);
    /// Returns false if the copy has failed, and must be repeated first. `label` and `link` are
    /// for a log message.
    bool permits_truncation(const Attempt&, const std::string& label, const std::string& link);
    static void log_outcome(const Attempt&, const std::string& label, const std::string& log_dir);

  private:
    enum class State : uint8_t { idle, copying, cancelled };
    struct LastReversal {
        base::LeaderEpoch epoch = -1;
        Reversal lost;
        Copy outcome = {};
    };

    const base::TopicPartition& id_;
    const storage::Log& log_;
    std::shared_ptr<Archive> archive_;
    std::unique_ptr<LastReversal> reversal_;  // null if there was none
    State state_ = State::idle;
    int failures_ = 0;  // in a row
};

}  // namespace replication::set_aside
