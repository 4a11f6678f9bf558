#include "cli/cluster/restart.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/cluster/overview.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"
#include "common/metadata/restart_rule.h"

namespace cli {

namespace {

std::vector<std::string> topics_on(int32_t broker, const kafka::MetadataResponse& metadata) {
    std::vector<std::string> out;
    for (const auto& topic : metadata.topics)
        if (topic.name && std::ranges::any_of(topic.partitions, [&](const auto& p) {
                return base::contains(p.replica_nodes, broker);
            }))
            out.push_back(*topic.name);
    return out;
}

}  // namespace

std::string RestartCheck::Block::text() const {
    return topic + "-" + std::to_string(partition) + " ISR {" + joined(isr) + "} min " +
           std::to_string(min_isr);
}

bool RestartCheck::in_vain() const {
    return !blocked_by.empty() &&
           std::ranges::all_of(blocked_by, [](const Block& b) { return b.whole; });
}

std::string RestartCheck::headline() const {
    if (refusal) return *refusal;
    return counted(static_cast<int64_t>(blocked_by.size()), "partition") +
           " would have too few replicas in sync without broker " + std::to_string(broker);
}

std::string RestartCheck::why_not() const {
    constexpr size_t most_named = 10;
    std::string out = headline();
    for (size_t i = 0; i < std::min(blocked_by.size(), most_named); ++i)
        out += "\n" + blocked_by[i].text();
    if (blocked_by.size() > most_named)
        out += "\nand " + std::to_string(blocked_by.size() - most_named) +
               " more: moldau broker can-restart " + std::to_string(broker) + " -o json";
    return out;
}

nlohmann::ordered_json RestartCheck::json() const {
    auto blocks = nlohmann::ordered_json::array();
    for (const Block& b : blocked_by)
        blocks.push_back({{"topic", b.topic},
                          {"partition", b.partition},
                          {"isr", b.isr},
                          {"min_isr", b.min_isr}});
    return {{"broker", broker},
            {"can_restart", can_restart()},
            {"blocked_by", blocks},
            {"refusal", refusal ? Json(*refusal) : Json()},
            {"unreplicated", unreplicated},
            {"leaders", leaders}};
}

RestartCheck restart_check(int32_t broker, const kafka::MetadataResponse& metadata,
                           const MinIsr& min_isr) {
    RestartCheck out{.broker = broker};
    for (const auto& topic : metadata.topics) {
        const std::string name = topic.name.value_or("");
        const auto found = min_isr.find(name);
        const int64_t wanted = found == min_isr.end() ? 1 : found->second;
        for (const auto& p : topic.partitions) {
            if (p.leader_id == broker) ++out.leaders;
            const auto restart = metadata::restart_of(broker, p.replica_nodes, p.isr_nodes, wanted);
            if (restart == metadata::Restart::unreplicated) ++out.unreplicated;
            if (restart != metadata::Restart::blocked) continue;
            const auto replicas = static_cast<int64_t>(p.replica_nodes.size());
            out.blocked_by.push_back({.topic = name,
                                      .partition = p.partition_index,
                                      .isr = p.isr_nodes,
                                      .min_isr = std::min(wanted, replicas),
                                      .whole = p.isr_nodes.size() == p.replica_nodes.size()});
        }
    }
    return out;
}

base::Result<RestartCheck> restart_check(KafkaClient& client, int32_t broker) {
    ASSIGN_OR_RETURN(auto overview, cluster_overview(client));
    RETURN_IF_ERROR(overview.load_min_isr(client, topics_on(broker, overview.metadata)));
    return restart_check(broker, overview.metadata, overview.min_isr);
}

}  // namespace cli
