#include "replication/handover.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "spdlog/spdlog.h"

namespace replication {

void Handover::begin(io::Shard& shard, const replica::Replica& replica, PartitionEvents events,
                     const replica::Assignment& next, base::InstantMs deadline, Assign assign,
                     base::Function<void()> done) {
    pending_ = std::make_unique<Pending>(
        Pending{shard, replica, next, std::move(assign), std::move(done)});
    const std::chrono::milliseconds timeout(std::max<base::InstantMs>(deadline - shard.now(), 0));
    pending_->timer = shard.after(timeout, [this, events] {
        spdlog::warn("{} handover from broker {} to {} timed out: acks=1 records may be lost",
                     events.label(), pending_->replica.row().leader.value,
                     pending_->next.row.leader.value);
        finish();
    });
}

void Handover::poll(base::Offset acknowledged) {
    if (pending_->replica.awaits_handover(pending_->next, acknowledged) ||
        std::exchange(pending_->is_ready, true))
        return;
    // A timer ends it, because the role must not change inside the call that brought the event.
    pending_->timer = pending_->shard.after({}, [this] { finish(); });
}

void Handover::finish() {
    const auto pending = std::move(pending_);
    pending->assign(pending->next);
    pending->done();
}

void Handover::cancel() {
    if (const auto pending = std::move(pending_)) pending->shard.post(std::move(pending->done));
}

}  // namespace replication
