#pragma once
#include <memory>

#include "storage/cleaner/pass.h"
#include "storage/cleaner/swap.h"
#include "storage/partition_log.h"
#include "storage/recovery.h"

/// Test helpers for compaction: open a log, and run a whole pass over it.
namespace storage::cleaner {

inline base::Result<std::unique_ptr<PartitionLog>> open_log(const Log::Place& place,
                                                            const LogConfig& config,
                                                            base::TimestampMs now) {
    ASSIGN_OR_RETURN(auto recovered, Recovery(place, config, now).run());
    return std::make_unique<PartitionLog>(place, config, std::move(recovered));
}

inline void sync_now(Log& log) {
    if (auto taken = log.take_sync()) log.synced(*taken, taken->run());
}

inline base::Status replace_segments(Log& log, Copy copy) {
    ASSIGN_OR_RETURN(Swap swap, log.compaction().begin_swap(std::move(copy)));
    const auto done = swap.run();
    return log.compaction().end_swap(std::move(swap), done);
}

/// The next copy that a pass makes, or nullopt when it is done.
inline base::Result<std::optional<Copy>> next_copy(Pass& pass, uint64_t piece_bytes = 100) {
    while (true) {
        ASSIGN_OR_RETURN(const Pass::Step step, pass.advance(piece_bytes));
        if (step == Pass::Step::copied) return std::optional(pass.take_copy());
        if (step == Pass::Step::done) return std::optional<Copy>();
    }
}

/// Runs a pass whether or not the log is due. Returns the offset it cleaned up to.
inline base::Result<base::Offset> clean(Log& log, base::Offset high_watermark,
                                        base::TimestampMs now, KeyMap& map) {
    Pass pass(log.compaction().source(high_watermark),
              log.compaction().find_dirty(high_watermark, now), map);
    while (true) {
        ASSIGN_OR_RETURN(auto copy, next_copy(pass));
        if (!copy) break;
        RETURN_IF_ERROR(replace_segments(log, *std::move(copy)));
    }
    RETURN_IF_ERROR(log.compaction().finish(pass));
    return pass.end();
}

}  // namespace storage::cleaner
