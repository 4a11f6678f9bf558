#include "common/kafka/messages/describe_topic_partitions.h"

#include <algorithm>
#include <set>

#include "broker/handlers/handlers.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/rights.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/names.h"

namespace broker::handlers {

namespace {

using kafka::DescribeTopicPartitionsRequest;
using kafka::DescribeTopicPartitionsResponse;
using kafka::ErrorCode;

constexpr auto to_see_partitions =
    kafka::right(kafka::ApiKey::describe_topic_partitions, rights::Operation::describe,
                 rights::ResourceType::topic);

DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponsePartition describe(
    const metadata::Image& image, const metadata::Partition& p) {
    auto out =
        shown_partition<DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponsePartition>(
            image, p);
    out.eligible_leader_replicas = plain_ids(p.elr);
    out.last_known_elr = plain_ids(p.last_known_elr);
    return out;
}

/// Names in order, from the cursor's on. Of all topics those that the client may see.
std::set<std::string> names(const Call& call, const DescribeTopicPartitionsRequest& request) {
    std::set<std::string> out;
    for (const auto& asked : request.topics) out.insert(asked.name);
    if (request.topics.empty())
        for (const auto& [name, topic] : call.local.image->topics())
            if (is_authorized(call, to_see_partitions, name)) out.insert(name);
    if (request.cursor) out.erase(out.begin(), out.lower_bound(request.cursor->topic_name));
    return out;
}

ErrorCode missing(const std::string& name) {
    return controller::refused_name(name) ? ErrorCode::invalid_topic_exception
                                          : ErrorCode::unknown_topic_or_partition;
}

}  // namespace

void describe_topic_partitions(CallPtr call, DescribeTopicPartitionsRequest request,
                               Reply<DescribeTopicPartitionsResponse> reply) {
    const metadata::Image& image = *call->local.image;
    const auto most = configs(*call).broker_int("max.request.partition.size.limit");
    auto left = static_cast<size_t>(std::clamp<int64_t>(request.response_partition_limit, 1, most));
    DescribeTopicPartitionsResponse response;
    for (const auto& name : names(*call, request)) {
        if (left == 0) {
            response.next_cursor = {name, 0};
            break;
        }
        auto& out = response.topics.emplace_back();
        out.name = name;
        out.error_code = authorize(*call, to_see_partitions, name);
        if (out.error_code != ErrorCode::none) continue;
        const auto topic = image.topic(name);
        if (!topic) {
            out.error_code = missing(name);
            continue;
        }
        out.topic_id = topic->id;
        out.is_internal = metadata::topic_policy(*topic).listed_as_internal;
        out.topic_authorized_operations =
            authorized_operations(*call, rights::ResourceType::topic, name);
        const bool resumed = request.cursor && request.cursor->topic_name == name;
        size_t index =
            resumed ? static_cast<size_t>(std::max(request.cursor->partition_index, 0)) : 0;
        for (; index < topic->partitions.size() && left > 0; ++index, --left)
            out.partitions.push_back(describe(image, *topic->partitions[index]));
        if (index < topic->partitions.size()) {
            response.next_cursor = {name, static_cast<int32_t>(index)};
            break;
        }
    }
    reply(response);
}

}  // namespace broker::handlers
