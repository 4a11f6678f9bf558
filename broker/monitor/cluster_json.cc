#include "broker/monitor/cluster_json.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/metadata/drained.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/restart.h"

namespace broker::monitor {

namespace {

using Json = nlohmann::ordered_json;
using metadata::PartitionState;
using metadata::plain_ids;
using Query = std::map<std::string, std::string>;

constexpr size_t most_partitions = 1000;

std::string text(const Json& json) {
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

template <class Number>
std::optional<Number> number(std::string_view text) {
    Number out{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    const bool whole = error == std::errc{} && end == text.data() + text.size();
    return whole ? std::optional(out) : std::nullopt;
}

/// What is asked of /v1/partitions.
struct Wanted {
    std::optional<std::string> topic;
    bool PartitionState::*state = nullptr;
    std::string after_topic;
    base::PartitionIndex after = -1;
    size_t limit = most_partitions;

    bool has(const PartitionState& partition) const { return state == nullptr || partition.*state; }
};

base::Result<bool PartitionState::*> state_named(const std::string& name) {
    if (name == "offline") return &PartitionState::offline;
    if (name == "under-min-isr") return &PartitionState::under_min_isr;
    if (name == "under-replicated") return &PartitionState::under_replicated;
    return base::invalid("state=" + name + ": it is offline, under-min-isr or under-replicated");
}

base::Result<Wanted> read(const Query& query) {
    Wanted out;
    for (const auto& [key, value] : query) {
        if (key == "topic") {
            out.topic = value;
        } else if (key == "state") {
            ASSIGN_OR_RETURN(out.state, state_named(value));
        } else if (key == "after") {
            // No topic has a colon in its name.
            const size_t colon = std::min(value.find(':'), value.size());
            const auto index = number<base::PartitionIndex>(
                std::string_view(value).substr(std::min(colon + 1, value.size())));
            if (!index) return base::invalid("after=" + value + ": it must be TOPIC:PARTITION");
            out.after_topic = value.substr(0, colon);
            out.after = *index;
        } else if (key == "limit") {
            const auto limit = number<size_t>(value);
            if (!limit || *limit == 0 || *limit > most_partitions)
                return base::invalid("limit=" + value + ": it must be from 1 to " +
                                     std::to_string(most_partitions));
            out.limit = *limit;
        } else {
            return base::invalid(key + " is not known; there are topic, state, after and limit");
        }
    }
    return out;
}

Json partition_json(const metadata::Topic& topic, const metadata::Partition& p,
                    const PartitionState& state) {
    return {{"topic", topic.name},
            {"partition", p.index},
            {"leader", p.leader.value},
            {"leader_epoch", p.leader_epoch},
            {"replicas", plain_ids(p.replicas)},
            {"isr", plain_ids(p.isr)},
            {"min_isr", state.min_isr},
            {"offline", state.offline},
            {"under_min_isr", state.under_min_isr},
            {"under_replicated", state.under_replicated},
            {"adding", plain_ids(p.adding_replicas)},
            {"removing", plain_ids(p.removing_replicas)}};
}

}  // namespace

const char* state_of(const metadata::Image& image, const metadata::Broker& broker) {
    if (broker.fenced) return "fenced";
    if (broker.in_controlled_shutdown) return "stopping";
    return metadata::drained(image, broker.id) ? "drained" : "serving";
}

std::string cluster_json(const metadata::Image& image, const config::Configs& static_configs,
                         int32_t controller) {
    auto brokers = Json::array();
    for (const auto& [id, broker] : image.brokers())
        brokers.push_back({{"broker", id.value},
                           {"state", state_of(image, *broker)},
                           {"rack", broker->rack ? Json(*broker->rack) : Json()},
                           {"epoch", broker->epoch}});
    const auto counts = metadata::count_partitions(image, static_configs);
    return text({{"cluster", image.cluster_id()},
                 {"controller", controller < 0 ? Json() : Json(controller)},
                 {"metadata_index", image.position().index},
                 {"brokers", std::move(brokers)},
                 {"topics", image.topics().size()},
                 {"partitions", counts.partitions},
                 {"offline", counts.offline},
                 {"under_min_isr", counts.under_min_isr},
                 {"under_replicated", counts.under_replicated},
                 {"reassigned", counts.reassigned}});
}

base::Result<std::string> partitions_json(const metadata::Image& image,
                                          const config::Configs& static_configs, const Query& query,
                                          const Sees& sees) {
    ASSIGN_OR_RETURN(const Wanted wanted, read(query));
    const metadata::PartitionStates states(image, static_configs);
    auto found = Json::array();
    std::string last;
    const auto add = [&](const metadata::Topic& topic) {
        for (const auto& p : topic.partitions) {
            if (topic.name == wanted.after_topic && p->index <= wanted.after) continue;
            const auto state = states.of(topic, *p);
            if (!wanted.has(state)) continue;
            if (found.size() == wanted.limit) return false;
            found.push_back(partition_json(topic, *p, state));
            last = topic.name + ":" + std::to_string(p->index);
        }
        return true;
    };
    bool all = true;
    const auto& topics = image.topics();
    for (auto at = topics.lower_bound(std::max(wanted.after_topic, wanted.topic.value_or("")));
         all && at != topics.end(); ++at) {
        if (wanted.topic && at->key != *wanted.topic) break;
        if (sees(at->key)) all = add(*at->value);
    }
    return text({{"partitions", std::move(found)}, {"next", all ? Json() : Json(last)}});
}

RestartAnswer restart_json(const metadata::Image& image, const config::Configs& static_configs,
                           base::BrokerId id) {
    const auto check = metadata::check_restart(image, static_configs, id);
    auto blocked_by = Json::array();
    for (const auto& block : check.blocked_by) {
        if (blocked_by.size() == most_partitions) break;
        blocked_by.push_back({{"topic", block.topic},
                              {"partition", block.partition},
                              {"isr", plain_ids(block.isr)},
                              {"min_isr", block.min_isr}});
    }
    const bool can = check.blocked_by.empty();
    return {can, text({{"can_restart", can},
                       {"blocked_by", std::move(blocked_by)},
                       {"blocking", check.blocked_by.size()},
                       {"unreplicated", check.unreplicated}})};
}

}  // namespace broker::monitor
