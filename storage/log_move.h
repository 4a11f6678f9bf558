#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/log.h"

/// A log moves to another log directory while it stays open:
///
///     // on the log's shard
///     auto future = log.move().begin(place, random);
///     // until future->caught_up()
///     future->copy(1 << 20);          // on a thread that may block
///     log.move().update(*future);     // on the log's shard
///     // on the log's shard, until it returns true
///     log.move().switch_to(*future);
///     // on a thread that may block, also if the move is given up
///     future->clean_up();
///
/// Appends, truncation and retention continue. docs/storage-format.md has the steps on disk.
namespace storage {

class FutureLog;
class PartitionLog;

/// Appended to the name of the copy before the switch, and of the old directory after it.
inline constexpr std::string_view moving_suffix = ".moving";

inline std::string moving_directory(const Log::Place& place) {
    return place.directory + std::string(moving_suffix);
}

/// Resolves the moving_directory() that a crash has left in any of a partition's places, one for
/// each log directory. The one that is the log gets its name. Others are removed, unless the log
/// itself is missing: that is kDataLoss. Call before the journal is replayed. Blocks.
base::Status recover_move(std::span<const Log::Place>);

/// The log directory that an operator has chosen for a partition. The row is removed with the log.
base::Result<std::optional<std::string>> pinned_log_dir(const Store&, const base::TopicPartition&);
/// Stores or removes it, without a sync.
base::Status pin_log_dir(Store&, const base::TopicPartition&, const std::optional<std::string>&);

/// A log's side of a move. Part of its Log, and used on the same shard.
class LogMove {
  public:
    /// switch_to() blocks the shard, so it copies no more than this.
    static constexpr uint64_t max_switch_bytes = uint64_t{16} << 20;

    LogMove(const LogMove&) = delete;
    LogMove& operator=(const LogMove&) = delete;

    /// Plans a copy at `to`. No compaction is due while it exists. `generation` is a random number.
    base::Result<std::shared_ptr<FutureLog>> begin(Log::Place to, uint64_t generation);
    /// Passes the log's current files to its copy. An error ends the move: the log has failed, has
    /// a corrupt segment, or is not the one that the copy was begun for.
    base::Status update(FutureLog&) const;
    /// Copies the rest, syncs the log and continues it in the copy. False: not yet, because too
    /// much is missing, or a sync or compaction is using the files. An error ends the move; unless
    /// it fences the log, that continues where it was.
    base::Result<bool> switch_to(FutureLog&);

  private:
    friend class PartitionLog;
    friend class LogCompaction;

    explicit LogMove(PartitionLog& log) : log_(log) {}
    bool in_progress() const { return !future_.expired(); }

    base::Status ensure_generation(uint64_t generation);
    base::Status sync_source();
    base::Status commit(FutureLog&);
    void adopt(const FutureLog&);

    PartitionLog& log_;
    std::weak_ptr<FutureLog> future_;
};

}  // namespace storage
