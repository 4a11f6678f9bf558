// The steps that ShareFetch and ShareAcknowledge have in common.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/requests/call.h"
#include "broker/requests/resolve.h"
#include "common/kafka/messages/group_common.h"
#include "common/kafka/rights.h"
#include "services/share/leader/sessions.h"

namespace broker::handlers {

struct ShareRights {
    kafka::Right group;
    kafka::Right topic;
};
consteval ShareRights share_rights(kafka::ApiKey api) {
    return {kafka::right(api, rights::Operation::read, rights::ResourceType::group),
            kafka::right(api, rights::Operation::read, rights::ResourceType::topic)};
}

/// The checks of a whole request that precede those of its session.
kafka::Outcome<share::SessionKey> share_session_key(const Call&, const ShareRights&,
                                                    const std::optional<std::string>& group,
                                                    const std::optional<std::string>& member);

/// Why this broker can't serve the partition to this client; `none` if it can.
kafka::Error share_partition_error(const Call&, const ShareRights&, const base::TopicPartition&);

using AcknowledgementBatches =
    std::map<base::TopicPartition, std::vector<kafka::AcknowledgementBatch>>;
using AcknowledgeResults = std::map<base::TopicPartition, kafka::Error>;

/// Moves the batches out of a request. The result has every partition that the request names.
template <class Request>
AcknowledgementBatches take_acknowledgements(Request& request) {
    AcknowledgementBatches batches;
    for (auto& topic : request.topics)
        for (auto& partition : topic.partitions)
            for (auto& all = batches[{topic.topic_id, partition.partition_index}];
                 auto& batch : partition.acknowledgement_batches)
                all.push_back(std::move(batch));
    return batches;
}

/// Applies each partition's acknowledgements. `done` runs on the call's shard once all are durable
/// or have failed. Whatever the caller posts to the partitions' shards afterwards comes after them.
void acknowledge_share_records(const CallPtr&, const ShareRights&, const share::SessionKey&,
                               const AcknowledgementBatches&, bool may_renew,
                               base::Function<void(AcknowledgeResults)> done);

inline std::optional<std::string> optional_message(const kafka::Error& error) {
    return error.message.empty() ? std::nullopt : std::optional(error.message);
}

template <class Response>
Response share_error_response(const kafka::Error& error) {
    Response response;
    response.error_code = error.code;
    response.error_message = optional_message(error);
    return response;
}

/// Appends a row. The partitions of a topic must be added one after the other. `moved`: the row
/// names the current leader (KIP-951).
template <class Response>
auto& add_share_partition(Response& response, const Call& call, const base::TopicPartition& id,
                          bool moved) {
    if (response.responses.empty() || response.responses.back().topic_id != id.topic)
        response.responses.push_back({id.topic, {}});
    auto& row = response.responses.back().partitions.emplace_back();
    row.partition_index = id.index;
    if (moved) {
        const auto place = resolve(*call.local.image, *call.local.newest, {{}, id.topic, true},
                                   id.index, call.services.settings.id);
        row.current_leader = {place.leader.value, place.leader_epoch};
        add_endpoint(response.node_endpoints, call, place.leader);
    }
    return row;
}

}  // namespace broker::handlers
