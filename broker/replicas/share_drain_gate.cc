#include "broker/replicas/share_drain_gate.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/replicas/assignments.h"
#include "broker/replicas/changed_partitions.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"

namespace broker {

namespace {

/// Whether the change repairs a partition: it gets a leader again, or a replica leaves its ISR
/// without being moved or shut down.
bool repairs_partition(const metadata::Image& image, const metadata::Partition& before,
                       const metadata::Partition& after) {
    if (before.leader == metadata::kNoBroker && after.leader != metadata::kNoBroker) return true;
    return std::ranges::any_of(
        before.isr, [&](base::BrokerId id) { return has_dropped_out(image, after, id); });
}

struct LeaderChanges {
    bool repairs = false;
    std::map<base::BrokerId, share::Moves> moves;  // by previous leader; planned unless `repairs`
};

LeaderChanges leader_changes(const metadata::Image& image, const metadata::Delta& delta) {
    LeaderChanges changes;
    for (const auto& [id, before, after] : changed_partitions(image, delta)) {
        if (repairs_partition(image, *before, *after)) return {.repairs = true, .moves = {}};
        if (after->leader != before->leader && after->leader != metadata::kNoBroker)
            changes.moves[before->leader].emplace(id, after->leader_epoch);
    }
    return changes;
}

}  // namespace

ShareDrainGate::ShareDrainGate(base::BrokerId self, io::Shard& home, Drain drain, Deliver deliver)
    : self_(self), home_(home), drain_(std::move(drain)), deliver_(std::move(deliver)) {}

void ShareDrainGate::submit(metadata::ImagePtr image, DeltaPtr delta) {
    const auto held = std::make_shared<Held>(Held{std::move(image), std::move(delta)});
    held_.push_back(held);
    if (!awaits_drains(*held->delta->base())) return deliver_all();
    const auto changes = leader_changes(*held->image, *held->delta);
    if (changes.repairs) return deliver_all();
    if (changes.moves.empty()) return deliver_ready();

    held->draining_leaders = changes.moves.size();
    held->deadline = home_.now() + timeout.count();
    held->timer = home_.after(timeout, [this, &expired = *held] {
        const auto fired = std::move(expired.timer);
        expired.draining_leaders = 0;
        deliver_ready();
    });
    for (const auto& [leader, moves] : changes.moves)
        drain_(leader, moves, [this, weak = std::weak_ptr(held)] {
            const auto waiting = weak.lock();
            if (!waiting || waiting->draining_leaders == 0) return;
            --waiting->draining_leaders;
            deliver_ready();
        });
}

void ShareDrainGate::stop() {
    stopped_ = true;
    deliver_all();
}

bool ShareDrainGate::awaits_drains(const metadata::Image& before) const {
    // A successor of an older release would not wait, and would truncate the acks=1 records that
    // the previous leader acknowledges meanwhile.
    if (stopped_ || !metadata::safeguards_served(before)) return false;
    // A broker that is catching up has no clients, and the moves may be long past.
    const auto* self = before.broker(self_);
    return self != nullptr && !self->fenced && before.topic(metadata::share_state_topic) != nullptr;
}

void ShareDrainGate::deliver_ready() {
    while (!held_.empty() && held_.front()->draining_leaders == 0) {
        const auto ready = std::move(held_.front());
        held_.pop_front();
        const std::chrono::milliseconds left(
            std::max<base::InstantMs>(ready->deadline - home_.now(), 0));
        deliver_(std::move(ready->image), std::move(ready->delta), left);
    }
}

void ShareDrainGate::deliver_all() {
    for (const auto& held : held_) {
        held->draining_leaders = 0;
        held->deadline = 0;
    }
    deliver_ready();
}

}  // namespace broker
