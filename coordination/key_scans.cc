// Work that concerns every key of a partition, done a range of keys at a time.
#include <utility>

#include "coordination/partition_coordinator.h"

namespace coordination {

void PartitionCoordinator::soon(base::Function<void(PartitionCoordinator&)> work) {
    shard_.post([self = weak_from_this(), life = life_, work = std::move(work)]() mutable {
        if (auto c = self.lock(); c && c->life_ == life) work(*c);
    });
}

void PartitionCoordinator::resume_from(const Load& load, const std::string& from) {
    const auto life = life_;
    service_.resuming = true;
    const auto next = resume(load, from);
    if (life != life_) return;
    if (next) return soon([load, next](PartitionCoordinator& c) { c.resume_from(load, *next); });
    service_.resuming = false;
    serve(load);
}

void PartitionCoordinator::start_sweep() {
    if (service_.sweep.next) service_.sweep_again = true;
    else sweep_from("");
}

void PartitionCoordinator::sweep_from(const std::string& from) {
    const auto life = life_;
    auto step = sweep(from);
    if (life != life_) return;
    if (!step.next && std::exchange(service_.sweep_again, false)) step.next = "";
    service_.sweep = std::move(step);
    if (service_.sweep.last_write == 0) continue_sweep();
}

void PartitionCoordinator::continue_sweep() {
    if (service_.sweep.next)
        soon([from = *service_.sweep.next](PartitionCoordinator& c) { c.sweep_from(from); });
}

}  // namespace coordination
