// The truncations that the replica orders. Records that may have been acknowledged are set aside
// first.
#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "replication/partition.h"

namespace replication {

bool Partition::cut(const replica::Cut& to) {
    retries_.cancel_cut();
    if (set_aside_.is_copying()) {
        postpone_cut();
        return false;
    }
    if (to.set_aside && begin_set_aside(to)) return false;
    return truncate(to);
}

void Partition::postpone_cut() {
    retries_.postpone_cut(shard_.now());
    ticks_at_rest_ = 0;
}

bool Partition::begin_set_aside(const replica::Cut& cut) {
    auto done = [weak = std::weak_ptr(alive_), &shard = shard_, cut](auto attempt) {
        shard.post([weak, cut, attempt = std::move(attempt)] {
            if (const auto alive = weak.lock()) (*alive)->finish_set_aside(cut, attempt);
        });
    };
    return set_aside_.begin(cut, high_watermark(), std::move(done));
}

void Partition::finish_set_aside(const replica::Cut& cut,
                                 const set_aside::TailCopier::Attempt& attempt) {
    if (!set_aside_.finish(attempt) || !health().ok()) return;
    if (!set_aside_.permits_truncation(attempt, label(), copy_.link())) return postpone_cut();
    if (!truncate(cut)) return;
    set_aside::TailCopier::log_outcome(attempt, label(), dir_ ? dir_->path() : "");
    if (health().ok()) carry_out(replica_.cut_done(shard_.now()));
}

bool Partition::truncate(const replica::Cut& to) {
    const base::Offset start = log_->start();
    const base::Offset end = log_->end();
    // The log of a leader, and of a follower that it has accepted, only grows.
    CHECK(!leading() && !replica_.following()) << label() << " truncates at " << to.to;
    // Only a restart drops committed records without an attempt to set them aside.
    CHECK(to.restart || to.set_aside || to.to >= std::min(high_watermark(), end))
        << label() << " truncates at " << to.to << ", below high watermark " << high_watermark();
    CHECK(!set_aside_.is_copying()) << label() << " truncates records that are being set aside";
    const auto done = to.restart ? log_->restart_at(to.to) : log_->truncate_to(to.to);
    if (absl::IsResourceExhausted(done) && log_->health().ok()) {
        postpone_cut();
        return false;
    }
    const bool is_at_tier_end = !is_copy() && to.to == tier_.committed().covered_end();
    if (done.ok()) events().log_cut(to, start, end, is_at_tier_end, copy_.link());
    note(done);
    return true;
}

}  // namespace replication
