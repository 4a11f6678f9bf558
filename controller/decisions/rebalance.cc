#include "controller/decisions/rebalance.h"

#include <map>

#include "common/config/balancer_options.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/records.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/elections.h"

namespace controller {

namespace {

using base::BrokerId;

/// Of the partitions that list a broker first.
struct Share {
    int64_t all = 0;
    int64_t led_by_others = 0;

    bool exceeds(int64_t percentage) const { return led_by_others * 100 > percentage * all; }
};

/// Whether its first replica can have it back.
bool may_go_back(const metadata::Partition& p, const TopicRules& rules, const Alive& alive) {
    const BrokerId first = p.replicas.front();
    return p.leader != first && !p.is_reassigning() && alive(first) && contains(p.isr, first) &&
           !rules.drained(first);
}

}  // namespace

Rebalanced rebalance(const State& state, int64_t percentage, size_t most) {
    std::map<BrokerId, Share> shares;
    for (const auto& [name, topic] : state.image.topics()) {
        for (const auto& p : topic->partitions) {
            Share& share = shares[p->replicas.front()];
            ++share.all;
            if (p->leader != p->replicas.front()) ++share.led_by_others;
        }
    }
    Rebalanced out;
    const TopicRules rules(state);
    const Alive alive = [&](BrokerId id) { return state.image.active(id); };
    for (const auto& [name, topic] : state.image.topics()) {
        for (const auto& p : topic->partitions) {
            if (!may_go_back(*p, rules, alive) || !shares[p->replicas.front()].exceeds(percentage))
                continue;
            if (out.records.size() >= most) {
                out.more = true;
                return out;
            }
            Change change(*p);
            change.election = Election::preferred;
            const auto next = decide(*p, std::move(change), *topic, rules, alive);
            append_change(out.records, topic->id, *p, next);
        }
    }
    return out;
}

void follow_drains(const State& state, Records& records) {
    const auto image = replayed(state, records);
    for (const auto& [id, broker] : image->brokers())
        if (metadata::drained(state.image, id) && !metadata::drained(*image, id) &&
            metadata::stop_approved(*image, id))
            records.push_back(
                metadata::broker_config_record(id, config::broker_stop_approved, std::nullopt));
    const State next{*image, state.static_configs, state.self};
    const TopicRules rules(next);
    const Alive alive = [&](BrokerId id) { return image->active(id); };
    for (const auto& [name, topic] : image->topics()) {
        for (const auto& p : topic->partitions) {
            const bool goes_back = metadata::drained(state.image, p->replicas.front()) &&
                                   may_go_back(*p, rules, alive);
            if (!goes_back && !rules.drained(p->leader)) continue;
            Change change(*p);
            if (goes_back) change.election = Election::preferred;
            const auto row = decide(*p, std::move(change), *topic, rules, alive);
            append_change(records, topic->id, *p, row);
        }
    }
}

}  // namespace controller
