#include "common/metadata/partition_state.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/config/min_isr.h"

namespace metadata {

namespace {

constexpr const char* kMinIsr = "min.insync.replicas";

}  // namespace

std::vector<base::BrokerId> last_complete_replicas(const Partition& p) {
    std::vector<base::BrokerId> out;
    for (const auto id : p.replicas)
        if (base::contains(p.isr, id) || base::contains(p.elr, id) ||
            base::contains(p.last_known_elr, id))
            out.push_back(id);
    return out;
}

std::vector<base::BrokerId> unavailable_replicas(const Image& image, const Partition& p) {
    std::vector<base::BrokerId> out;
    for (const auto id : p.replicas) {
        const auto* broker = image.broker(id);
        if (broker == nullptr || broker->fenced || p.is_offline(id) || p.is_corrupt(id))
            out.push_back(id);
    }
    return out;
}

std::vector<int32_t> plain_ids(const std::vector<base::BrokerId>& ids) {
    std::vector<int32_t> out;
    out.reserve(ids.size());
    for (const auto id : ids) out.push_back(id.value);
    return out;
}

std::vector<base::BrokerId> awaited_replicas(const Partition& p) {
    const auto reported = [&](base::BrokerId id) { return p.log_report(id) != nullptr; };
    auto out = last_complete_replicas(p);
    // All of those have reported, and none is intact.
    if (!out.empty() && std::ranges::all_of(out, reported)) out = p.replicas;
    std::erase_if(out, reported);
    return out;
}

bool is_unclean_election(const Partition& before, const Partition& after) {
    if (after.leader == kNoBroker || after.leader == before.leader) return false;
    if (after.last_recovery != before.last_recovery) return !after.last_recovery.safe;
    // A new replica may join the ISR, complete its reassignment and be elected in one change.
    if (base::contains(before.adding_replicas, after.leader) && !after.is_reassigning() &&
        !after.recovering)
        return false;
    return !base::contains(before.isr, after.leader) && !base::contains(before.elr, after.leader);
}

PartitionStates::PartitionStates(const Image& image, const config::Configs& static_configs)
    : configs_(image, kNoBroker, static_configs),
      min_isr_(static_cast<int>(configs_.topic_int("", kMinIsr))) {}

int PartitionStates::min_isr(const Topic& topic) const {
    if (!topic.configs->contains(kMinIsr)) return min_isr_;
    return static_cast<int>(configs_.topic_int(topic.name, kMinIsr));
}

PartitionState PartitionStates::of(const Topic& topic, const Partition& p) const {
    const auto replicas = static_cast<int>(p.replicas.size());
    const auto in_sync = static_cast<int>(p.isr.size());
    PartitionState out;
    out.min_isr = static_cast<int>(config::min_isr_in_force(min_isr(topic), p.max_min_isr()));
    out.offline = p.leader == kNoBroker;
    out.under_replicated = in_sync < replicas - static_cast<int>(p.adding_replicas.size());
    out.under_min_isr = in_sync < out.min_isr;
    out.at_min_isr = in_sync == out.min_isr;
    return out;
}

PartitionCounts count_partitions(const Image& image, const config::Configs& static_configs,
                                 std::optional<base::BrokerId> leader) {
    const PartitionStates states(image, static_configs);
    PartitionCounts out;
    for (const auto& [name, topic] : image.topics()) {
        for (const auto& p : topic->partitions) {
            if (leader && p->leader != *leader) continue;
            const auto state = states.of(*topic, *p);
            ++out.partitions;
            out.offline += state.offline ? 1 : 0;
            out.corrupt += p->is_corrupt(p->leader) ? 1 : 0;
            out.under_replicated += state.under_replicated ? 1 : 0;
            out.under_min_isr += state.under_min_isr ? 1 : 0;
            out.at_min_isr += state.at_min_isr ? 1 : 0;
            out.reassigned += p->is_reassigning() ? 1 : 0;
            out.led_by_stand_in += !state.offline && p->leader != p->replicas.front() ? 1 : 0;
        }
    }
    return out;
}

}  // namespace metadata
