#include "broker/shard/produce_stages.h"

namespace broker::metrics {

void ProduceStages::add(const ProduceTimes& times) {
    add(queue, times.began, times.append_began);
    add(append, times.append_began, times.appended);
    const bool was_synced = times.synced != ProduceTimes::Time();
    if (was_synced) add(sync, times.appended, times.synced);
    if (times.waited_for_replicas)
        add(followers, was_synced ? times.synced : times.appended, times.committed);
    add(response, times.committed, times.returned);
}

void ProduceStages::add(const ProduceStages& other) {
    for (size_t stage = 0; stage < stages_.size(); ++stage) stages_[stage].add(other.of(stage));
}

void ProduceStages::add(Stage stage, ProduceTimes::Time from, ProduceTimes::Time to) {
    const auto us = std::chrono::duration_cast<std::chrono::microseconds>(to - from).count();
    stages_[stage].add(static_cast<uint64_t>(us));
}

}  // namespace broker::metrics
