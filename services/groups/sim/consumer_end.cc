// The state that a group must reach once the faults have stopped.
#include <algorithm>

#include "services/groups/sim/consumer_simulation.h"

namespace groups::sim {

namespace {

int64_t count_of(const PartitionSet& set, const base::TopicId& topic) {
    return std::ranges::count(set, topic, &base::TopicPartition::topic);
}

}  // namespace

void ConsumerSimulation::check_settled() {
    std::vector<const Consumer*> consumers;
    for (const auto& slot : slots_)
        if (!slot.retired) consumers.push_back(&slot.consumer());
    check_at_rest(consumers);
    const bool all_classic =
        std::ranges::all_of(slots_, [](const Slot& s) { return s.retired || s.uses_classic; });
    if (is_consumer_group_ && all_classic && settings().may_downgrade && !limits_batches_)
        return broken("a group of classic members was not downgraded");
    check_covered(consumers, true);
    if (is_consumer_group_ && stored_.has_computed_target()) check_balanced(consumers);
}

/// Moving one partition to another subscriber would not make the assignment more even: in total
/// with `uniform`, and within the topic with `range`.
void ConsumerSimulation::check_balanced(const std::vector<const Consumer*>& consumers) {
    const bool by_topic = settings().assignors.front() == "range";
    for (const auto& [name, topic] : cluster_.topics())
        for (const auto* from : consumers)
            for (const auto* to : consumers) {
                const auto more = from->owned(), fewer = to->owned();
                if (count_of(more, topic.id) == 0 || !to->subscribes_to(name)) continue;
                const auto difference = by_topic
                                            ? count_of(more, topic.id) - count_of(fewer, topic.id)
                                            : std::ssize(more) - std::ssize(fewer);
                if (difference > 1)
                    return broken(from->member_id() + " owns too much more than " +
                                  to->member_id());
            }
}

}  // namespace groups::sim
