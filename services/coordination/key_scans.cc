// Work that visits every key of a partition, one range of keys at a time.
#include <utility>

#include "services/coordination/partition_coordinator.h"

namespace coordination {

void PartitionCoordinator::defer(base::Function<void(PartitionCoordinator&)> work) {
    shard_.post(
        [self = weak_from_this(), started_in = incarnation_, work = std::move(work)]() mutable {
            if (auto c = self.lock(); c && c->incarnation_ == started_in) work(*c);
        });
}

void PartitionCoordinator::resume_from(const Load& load, const std::string& from) {
    const auto started_in = incarnation_;
    serving_.resuming = true;
    const auto next = resume(load, from);
    if (started_in != incarnation_) return;
    if (next) return defer([load, next](PartitionCoordinator& c) { c.resume_from(load, *next); });
    serving_.resuming = false;
    serve(load);
}

void PartitionCoordinator::start_sweep() {
    if (serving_.sweep.next) serving_.sweep_again = true;
    else sweep_from("");
}

void PartitionCoordinator::sweep_from(const std::string& from) {
    const auto started_in = incarnation_;
    auto step = sweep(from);
    if (started_in != incarnation_) return;
    if (!step.next && std::exchange(serving_.sweep_again, false)) step.next = "";
    serving_.sweep = std::move(step);
    if (serving_.sweep.last_write == 0) continue_sweep();
}

void PartitionCoordinator::continue_sweep() {
    if (serving_.sweep.next)
        defer([from = *serving_.sweep.next](PartitionCoordinator& c) { c.sweep_from(from); });
}

}  // namespace coordination
