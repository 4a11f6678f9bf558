#include "controller/balancer/actions.h"

#include <algorithm>
#include <map>

#include "controller/decisions/reassignments.h"

namespace balancer {

namespace {

/// Images share what has not changed.
template <class Map>
bool same_entries(const Map& a, const Map& b) {
    if (a.size() != b.size()) return false;
    for (const auto& [key, value] : a) {
        const auto* other = b.find(key);
        if (other == nullptr || (*other != value && **other != *value)) return false;
    }
    return true;
}

bool is_unchanged(const Plan& plan, const metadata::Image& image, const base::TopicPartition& id) {
    const auto* now = image.partition(id);
    return now != nullptr && now->partition_epoch == plan.image->partition(id)->partition_epoch &&
           image.topic(id.topic)->configs == plan.image->topic(id.topic)->configs;
}

}  // namespace

bool is_current(const Plan& plan, const metadata::Image& image) {
    return same_entries(plan.image->brokers(), image.brokers()) &&
           same_entries(plan.image->all_broker_configs(), image.all_broker_configs()) &&
           plan.image->features() == image.features();
}

bool has_current_status(const Plan& plan, const metadata::Image& image) {
    if (!is_current(plan, image) || plan.image->partition_count() != image.partition_count())
        return false;
    for (const auto& [name, topic] : image.topics()) {
        const auto planned = plan.image->topic(topic->id);
        if (!planned || planned->configs != topic->configs) return false;
    }
    return true;
}

std::vector<Action> actions_of(const controller::State& state, const Plan& plan) {
    const auto unchanged = [&](const auto& step) {
        return is_unchanged(plan, state.image, step.partition);
    };
    if (!is_current(plan, state.image) || !std::ranges::all_of(plan.cancellations, unchanged) ||
        !std::ranges::all_of(plan.starting, unchanged))
        return {};
    std::map<std::string, controller::Records> by_cause;
    for (const Cancellation& c : plan.cancellations)
        controller::cancel_move(state, c.partition, by_cause[c.cause]);
    for (const Move& move : plan.starting) {
        // The record of a replica's move has its reason.
        const auto cause = move.leadership
                               ? "balancer, " + std::string(metadata::describe(move.reason))
                               : std::string("balancer");
        controller::begin_move(state, move.partition, move.replicas, move.reason, by_cause[cause]);
    }
    std::vector<Action> out;
    out.reserve(by_cause.size());
    for (auto& [cause, records] : by_cause) out.push_back({std::move(records), cause});
    return out;
}

}  // namespace balancer
