#pragma once
#include <cstdint>

#include "common/base/status.h"
#include "common/metadata/image.h"

namespace controller {

/// A forced recovery skips these ranges, so that nothing issued by lost entries is issued again.
inline constexpr int32_t kRecoveryEpochGap = 1'000'000;  // terms, leader and partition epochs
inline constexpr int64_t kRecoveryIdGap = 100'000'000;   // producer ids, indexes (broker epochs)

/// The metadata that a recovered quorum starts from. Every broker is fenced, and every partition
/// awaits an election by logs, because the survivor's ISRs may be stale. `gaps`: one more than the
/// number of recoveries that the survivor has missed.
base::Result<metadata::ImagePtr> recovered_image(const metadata::ImagePtr& survivor, int32_t gaps);

/// Whether the partition has had no leader since a forced recovery. Otherwise, the epoch of
/// `last_recovery` always has a leader.
inline bool awaits_recovery_election(const metadata::Partition& p) {
    return p.leader == metadata::kNoBroker && p.last_recovery.epoch == p.leader_epoch;
}

/// The row as after a crash of all replicas, with both epochs raised by `epoch_gap`.
metadata::Partition awaiting_log_reports(metadata::Partition, int32_t epoch_gap);

}  // namespace controller
