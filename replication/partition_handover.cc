// A planned change of the leader. To the replica it is no more than metadata that arrives later.
#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "replication/partition.h"
#include "spdlog/spdlog.h"

namespace replication {

void Partition::assign_after_handover(const replica::Assignment& next, base::InstantMs deadline,
                                      base::Function<void()> done) {
    CHECK(shard_.here() && !handover_);
    if (!replica_.awaits_handover(next, answered_)) {
        assign(next);
        return done();
    }
    handover_ = std::make_unique<Handover>(Handover{next, std::move(done), nullptr});
    const std::chrono::milliseconds timeout(std::max<base::InstantMs>(deadline - shard_.now(), 0));
    handover_->timer = shard_.after(timeout, [this] {
        spdlog::warn("{} handover from broker {} to {} timed out: acks=1 records may be lost",
                     label(), replica_.row().leader.value, handover_->next.row.leader.value);
        finish_handover();
    });
}

/// By a timer, because the role must not change inside the call that brought the event.
void Partition::continue_handover() {
    if (replica_.awaits_handover(handover_->next, answered_) ||
        std::exchange(handover_->is_ready, true))
        return;
    handover_->timer = shard_.after({}, [this] { finish_handover(); });
}

void Partition::finish_handover() {
    const auto handover = std::move(handover_);
    assign(handover->next);
    handover->done();
}

/// Tells the followers that this leader's epoch has no more records.
void Partition::release(const std::vector<base::BrokerId>& followers) {
    for (const auto follower : followers)
        exchange_.send(id_, follower, replica::AttachReply{.epoch = leader_epoch(), .outcome = {}});
}

}  // namespace replication
