#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/disk.h"

namespace storage {

class Sync;

/// How the logs of a directory make their appends durable.
enum class SyncMethod : uint8_t {
    partition,   // each log syncs its own files
    filesystem,  // one syncfs for all waiting logs
    journal,     // one durable write for all waiting logs; see journal/journal.h
};

/// Runs the syncs of many logs in one directory as a group. Thread-safe.
class SharedSync {
  public:
    virtual ~SharedSync() = default;

    /// Whether the sync can join a group. If not, the caller uses Sync::run().
    virtual bool accepts(const Sync&) const = 0;
    /// How many syncs, counted from the end, to pass to one run() so that none waits long for the
    /// others. At least one.
    virtual size_t group_size(std::span<const Sync>) const;
    /// Runs all the syncs. The result applies to each, as if from Sync::run(). Blocks.
    virtual base::Status run(std::span<Sync>) = 0;

    /// Whether try_start() can succeed at all.
    virtual bool can_start_groups() const { return false; }
    /// Starts what run() does, on this shard, or returns false if that might block. The shard then
    /// calls `ended`, which must keep this object alive, and must get the result from try_finish()
    /// or finish() before the next group starts or runs.
    virtual bool try_start(std::span<Sync>, io::Shard&, base::Function<void()> /*ended*/) {
        return false;
    }
    /// Returns nullopt if finish() would block.
    virtual std::optional<base::Status> try_finish() { return finish(); }
    virtual base::Status finish() { return base::ok(); }

    /// Whether syncs of this size would be accepted after prepare(). Preparing costs time and
    /// space, and pays off only if syncs are frequent.
    virtual bool would_accept(uint64_t) const { return false; }
    /// An error leaves everything unchanged. Blocks.
    virtual base::Status prepare() { return base::ok(); }

    /// Returns true, once, when grow() is due. That makes write-backs rarer. It blocks, runs
    /// concurrently with all other calls, and syncs go on after an error unless the disk has
    /// failed.
    virtual bool wants_to_grow() { return false; }
    virtual base::Status grow() { return base::ok(); }

    /// Returns true, once, when write_back() is due. A write-back may block for a long time, and
    /// runs concurrently with run().
    virtual bool wants_write_back() { return false; }
    virtual base::Status write_back() { return base::ok(); }
    /// Returns true, once, when write_behind() is due. That makes nothing durable, but leaves the
    /// next write-back less to do. It blocks, and runs concurrently with all other calls.
    virtual bool wants_write_behind() { return false; }
    virtual void write_behind() {}
    /// A write-back without pauses, for a caller that waits. Also speeds up one in progress.
    virtual base::Status write_back_now() { return write_back(); }
    /// Like write_back(), and then overwrites its own copies of records if logs have removed any.
    virtual base::Status wipe() { return write_back(); }
    /// Whether space will run out in a few runs, unless the write-back in progress ends first.
    virtual bool is_crowded() const { return false; }
    /// Call after all logs are closed. No sync is accepted afterwards.
    virtual base::Status close() { return base::ok(); }
};

/// A SharedSync that uses syncfs. `disk` must outlive it.
base::Result<std::unique_ptr<SharedSync>> sync_by_volume(io::Disk& disk,
                                                         const std::string& directory);

/// A SharedSync for the first sync of each log, which also covers its directory and its row. Uses
/// syncfs from `min_logs_for_syncfs` on, as that also waits for unrelated data.
///
/// While the disk is slow, it always uses syncfs, and also accepts the sync after a roll. That
/// needs four calls in a row, and two more for each further roll meanwhile. `is_disk_slow` is
/// called on any thread.
inline constexpr size_t min_logs_for_syncfs = 16;
base::Result<std::unique_ptr<SharedSync>> sync_new_logs(io::Disk& disk,
                                                        const std::string& directory,
                                                        base::Function<bool() const> is_disk_slow);

}  // namespace storage
