#include "broker/shard/produce_stages.h"

namespace broker::metrics {

void ProduceStages::add(const ProduceTimes& times) {
    add(queue, times.began, times.append_began);
    add(append, times.append_began, times.appended);
    const bool waited_for_sync = times.synced != ProduceTimes::Time();
    const bool failed_in_sync = times.synced > times.committed;
    if (waited_for_sync) add(sync, times.appended, failed_in_sync ? times.committed : times.synced);
    if (times.waited_for_replicas && !failed_in_sync)
        add(followers, waited_for_sync ? times.synced : times.appended, times.committed);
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
