#include "broker/console/topics.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "broker/console/text_search.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/partition_state.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

struct TopicFilter {
    std::string name;
    std::string part;
    std::string after;
    size_t limit = 100;
    bool unhealthy = false;
    bool hide_internal = false;
};

base::Result<TopicFilter> parse_topic_filter(const Query& query) {
    constexpr size_t max_limit = 500;
    TopicFilter filter;
    for (const auto& [key, value] : query) {
        if (key == "topic") filter.name = value;
        else if (key == "find") filter.part = value;
        else if (key == "after") filter.after = value;
        else if (key == "internal" && value == "hide") filter.hide_internal = true;
        else if (key == "state" && (value == "unhealthy" || value.empty()))
            filter.unhealthy = !value.empty();
        else if (key != "limit" || !absl::SimpleAtoi(value, &filter.limit) || filter.limit == 0 ||
                 filter.limit > max_limit)
            return base::invalid(fmt::format("{}={} is not understood", key, value));
    }
    return filter;
}

/// Counts of partitions.
struct TopicHealth {
    size_t offline = 0;
    size_t under_min_isr = 0;
    size_t under_replicated = 0;

    TopicHealth(const metadata::PartitionStates& states, const metadata::Topic& topic) {
        for (const auto& partition : topic.partitions) {
            const auto state = states.of(topic, *partition);
            offline += state.offline ? 1 : 0;
            under_min_isr += state.under_min_isr ? 1 : 0;
            under_replicated += state.under_replicated ? 1 : 0;
        }
    }
    bool ok() const { return offline + under_min_isr + under_replicated == 0; }
};

}  // namespace

base::Result<TopicPage> select_topics(const metadata::Image& image,
                                      const config::Configs& static_configs, const Query& query,
                                      const monitor::Sees& is_visible) {
    ASSIGN_OR_RETURN(const auto filter, parse_topic_filter(query));
    ASSIGN_OR_RETURN(const auto search, TextSearch::compile(filter.part));
    const metadata::PartitionStates states(image, static_configs);
    TopicPage page;
    const auto& all = image.topics();
    for (auto at = all.lower_bound(filter.after); at != all.end() && !page.more; ++at) {
        const auto& topic = *at->value;
        if (topic.name == filter.after || (!filter.name.empty() && topic.name != filter.name))
            continue;
        if (!search.found_in(topic.name) || !is_visible(topic.name)) continue;
        if (filter.unhealthy && TopicHealth(states, topic).ok()) continue;
        if (filter.hide_internal && metadata::topic_policy(topic).listed_as_internal) ++page.hidden;
        else if (page.topics.size() == filter.limit) page.more = true;
        else page.topics.push_back(at->value);
    }
    return page;
}

http::Response topics(const metadata::Image& image, const config::Configs& static_configs,
                      const TopicPage& page) {
    const metadata::PartitionStates states(image, static_configs);
    auto rows = Json::array();
    for (const auto& topic : page.topics) {
        const TopicHealth health(states, *topic);
        size_t replicas = 0;
        for (const auto& partition : topic->partitions)
            replicas = std::max(replicas, partition->replicas.size());
        rows.push_back({{"topic", topic->name},
                        {"internal", metadata::topic_policy(*topic).listed_as_internal},
                        {"partitions", topic->partitions.size()},
                        {"replicas", replicas},
                        {"offline", health.offline},
                        {"under_min_isr", health.under_min_isr},
                        {"under_replicated", health.under_replicated}});
    }
    return json_response({{"topics", std::move(rows)},
                          {"next", page.more ? Json(page.topics.back()->name) : Json()},
                          {"hidden", page.hidden}});
}

}  // namespace broker::console
