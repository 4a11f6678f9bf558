#include "broker/membership/slow_disk.h"

#include <algorithm>

#include "common/base/pace.h"

namespace broker {

namespace {

/// When all disks turn slow at once, the other brokers' figures take up to a second to show it.
constexpr base::InstantMs kSlowAfterMs = 2000;
constexpr base::Backoff kSlowDiskProbation{10'000, 300'000};
constexpr base::InstantMs kMaxSyncTimeAgeMs = 10'000;

}  // namespace

void SlowDisk::check(const Syncs& syncs, std::optional<base::InstantMs> peer_ms,
                     base::InstantMs now) {
    const auto elapsed_ms = std::clamp<base::InstantMs>(now - checked_at_, 0, options_.max_gap_ms);
    checked_at_ = now;
    observed_ms_ += elapsed_ms;
    const auto sample_ms = measure(syncs, now);
    if (sample_ms && options_.threshold_ms > 0) judge(*sample_ms, peer_ms, elapsed_ms);
    probation_.expire(observed_ms_);
}

/// A sync that is still running says something only once it is late.
std::optional<base::InstantMs> SlowDisk::measure(const Syncs& syncs, base::InstantMs now) {
    if (now - measured_at_ > kMaxSyncTimeAgeMs) sync_ms_.reset();
    if (!syncs.longest_ms && !syncs.oldest_since) return std::nullopt;
    measured_at_ = now;
    if (syncs.longest_ms) return sync_ms_ = syncs.longest_ms;
    const auto age_ms = now - *syncs.oldest_since;
    sync_ms_ = std::max(sync_ms_.value_or(0), age_ms);
    return age_ms >= options_.threshold_ms ? std::optional(age_ms) : std::nullopt;
}

void SlowDisk::judge(base::InstantMs sample_ms, std::optional<base::InstantMs> peer_ms,
                     base::InstantMs elapsed_ms) {
    const bool peers_are_slow = peer_ms && (*peer_ms >= options_.threshold_ms ||
                                            *peer_ms * base::Pace::kSlowdown > sample_ms);
    if (sample_ms < options_.threshold_ms || peers_are_slow) {
        late_ms_ = std::max<base::InstantMs>(late_ms_ - elapsed_ms, 0);
        return;
    }
    if (peer_ms) late_ms_ += std::min(elapsed_ms, sample_ms);
    if (!slow() && late_ms_ < kSlowAfterMs) return;
    probation_.restart(kSlowDiskProbation, observed_ms_);
    late_ms_ = 0;
}

}  // namespace broker
