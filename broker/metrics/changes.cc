#include "broker/metrics/changes.h"

#include <algorithm>

#include "broker/metrics/partition_changes.h"
#include "common/base/contains.h"
#include "common/metadata/lost_replicas.h"
#include "common/metadata/partition_state.h"

namespace broker::metrics {

void Changes::take(const metadata::Image& image, const metadata::Delta& delta,
                   base::InstantMs now) {
    for (const auto& [id, topic] : delta.removed_topics()) outages_.erase(id);
    if (active_) unclean_elections_ += metadata::lost_sole_replicas(delta, image).size();
    for (const auto& [id, change] : delta.topics()) {
        const auto topic = image.topic(id);
        for (const auto index : change.partitions)
            if (const auto* before = delta.base()->partition({id, index}))
                compare(image, *before, *topic->partition(index));
        if (active_ && !change.partitions.empty()) look_for_leaders(*topic, now);
    }
}

void Changes::compare(const metadata::Image& image, const metadata::Partition& before,
                      const metadata::Partition& after) {
    if (active_ && metadata::is_unclean_election(before, after)) ++unclean_elections_;
    if (after.leader != self_) return;
    for (const auto id : before.isr)
        if (!base::contains(after.isr, id))
            ++isr_[{Isr::shrinks, isr_shrink_reason(image, after, id)}];
    for (const auto id : after.isr)
        if (!base::contains(before.isr, id))
            ++isr_[{Isr::expands, id == after.leader ? "elected" : "caught_up"}];
}

void Changes::look_for_leaders(const metadata::Topic& topic, base::InstantMs now) {
    const auto without = std::ranges::count_if(
        topic.partitions, [](const auto& p) { return p->leader == metadata::kNoBroker; });
    if (without == 0 && !outages_.contains(topic.id)) return;
    auto& outage = outages_[topic.id];
    outage.count(now);
    outage.topic = topic.name;
    outage.partitions = without;
}

void Changes::set_active(bool active, const metadata::Image& image, base::InstantMs now) {
    if (std::exchange(active_, active) == active) return;
    for (auto& [id, outage] : outages_) {
        outage.count(now);
        outage.partitions = 0;
    }
    if (!active) return;
    for (const auto& [name, topic] : image.topics()) look_for_leaders(*topic, now);
}

uint64_t Changes::isr(Isr change) const {
    uint64_t all = 0;
    for (const auto& [kind, count] : isr_) all += kind.first == change ? count : 0;
    return all;
}

std::map<std::string, double> Changes::unavailable_seconds(base::InstantMs now) const {
    std::map<std::string, double> out;
    for (auto [id, outage] : outages_) {
        outage.count(now);
        out[outage.topic] = static_cast<double>(outage.partition_ms) / 1000;
    }
    return out;
}

}  // namespace broker::metrics
