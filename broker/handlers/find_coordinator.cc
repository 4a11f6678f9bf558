#include "common/kafka/messages/find_coordinator.h"

#include <optional>
#include <set>
#include <utility>

#include "broker/handlers/auto_create_topics.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/share_feature.h"
#include "broker/replicas/awaited_elections.h"
#include "broker/requests/known_leaders.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "services/share/types.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::FindCoordinatorRequest;
using kafka::FindCoordinatorResponse;

enum KeyType : int8_t { group = 0, transaction = 1, share_group = 2 };

/// Whose partitions' leaders coordinate keys of this type.
std::string_view topic_of(int8_t key_type) {
    if (key_type == share_group) return metadata::share_state_topic;
    return key_type == transaction ? metadata::transactions_topic : metadata::offsets_topic;
}

FindCoordinatorResponse::Coordinator no_coordinator(const std::string& key, ErrorCode code,
                                                    const std::string& why) {
    return {.key = key,
            .node_id = -1,
            .host = "",
            .port = -1,
            .error_code = code,
            .error_message = why};
}

/// Why the client may not be told who coordinates the key.
std::optional<kafka::Error> why_forbidden(const Call& call, int8_t key_type,
                                          const std::string& key) {
    using kafka::ApiKey;
    using rights::Operation;
    using rights::ResourceType;
    constexpr auto of_group =
        kafka::right(ApiKey::find_coordinator, Operation::describe, ResourceType::group);
    constexpr auto of_id =
        kafka::right(ApiKey::find_coordinator, Operation::describe, ResourceType::transactional_id);
    constexpr auto of_share_groups =
        kafka::right(ApiKey::find_coordinator, Operation::cluster_action, ResourceType::cluster);
    switch (key_type) {
        case group:
            return authorization_error(call, of_group, key);
        case transaction:
            return authorization_error(call, of_id, key);
        case share_group:
            return authorization_error(call, of_share_groups);
        default:
            return std::nullopt;
    }
}

/// Why there is no coordinator for keys of this type; nothing if there is one.
std::optional<kafka::Error> why_none(const Call& call, int8_t key_type) {
    if (key_type == group) return std::nullopt;
    if (key_type == share_group) {
        constexpr kafka::Version with_share_groups = 6;
        if (call.version < with_share_groups)
            return {{ErrorCode::invalid_request, "This type of key needs version 6"}};
        return share_groups_error(call);
    }
    if (key_type != transaction) return {{ErrorCode::invalid_request, "Unknown type of key"}};
    if (metadata::transactions_served(*call.local.newest)) return std::nullopt;
    // librdkafka searches on in silence after any error but those of authorization, and shows this
    // text with them. Java's client, which asks in newer versions, shows it with other errors only.
    constexpr kafka::Version newest_of_librdkafka = 2;
    return {{call.version <= newest_of_librdkafka ? ErrorCode::transactional_id_authorization_failed
                                                  : ErrorCode::unsupported_version,
             "Transactions need metadata.version 3: once every node runs this version of Moldau, "
             "raise it with 'moldau cluster features upgrade'"}};
}

/// Whose leader coordinates the key; null: its topic is yet to be made.
const metadata::Partition* partition_of(const metadata::Image& image, int8_t key_type,
                                        const std::string& key) {
    const auto topic = image.topic(topic_of(key_type));
    return topic ? topic->partition(coordinating_partition(image, topic->name, key)) : nullptr;
}

/// `no_topic`: why it could not be made, if there is none.
FindCoordinatorResponse::Coordinator locate(const Call& call, int8_t key_type,
                                            const std::string& key, const std::string& no_topic) {
    const metadata::Image& image = *call.local.image;
    const auto* partition = partition_of(image, key_type, key);
    if (partition == nullptr)
        return no_coordinator(key, ErrorCode::coordinator_not_available, no_topic);
    if (call.isolated.contains({image.topic(topic_of(key_type))->id, partition->index})) {
        if (call.leader_view) call.leader_view->mark_stale();  // another broker knows more
        return no_coordinator(key, ErrorCode::coordinator_not_available,
                              "this broker has no session with the controller");
    }
    const auto* broker = image.broker(partition->leader);
    const auto* endpoint = broker != nullptr ? broker->endpoint(call.listener) : nullptr;
    if (endpoint == nullptr)
        return no_coordinator(key, ErrorCode::coordinator_not_available,
                              (key_type == transaction ? "the id's" : "the group's") +
                                  (" partition of " + std::string(topic_of(key_type))) +
                                  " has no leader");
    return {
        .key = key, .node_id = broker->id.value, .host = endpoint->host, .port = endpoint->port};
}

FindCoordinatorResponse respond(const Call& call,
                                const std::vector<FindCoordinatorResponse::Coordinator>& found) {
    FindCoordinatorResponse response;
    if (call.version >= 4) {
        response.coordinators = found;
        return response;
    }
    const auto& one = found.front();
    response.error_code = one.error_code;
    // Kafka sends the error's text in these versions, and for success that is its name.
    response.error_message = one.error_code == ErrorCode::none ? "NONE" : one.error_message;
    response.node_id = one.node_id;
    response.host = one.host;
    response.port = one.port;
    return response;
}

/// Those of the keys, where others can take over.
std::set<base::BrokerId> replaceable_coordinators(const Call& call, int8_t key_type,
                                                  const std::vector<std::string>& keys) {
    std::set<base::BrokerId> out;
    if (!elections_awaited(call)) return out;
    for (const auto& key : keys)
        if (const auto* p = partition_of(*call.local.image, key_type, key); p && has_successor(*p))
            out.insert(p->leader);
    return out;
}

/// After those that were refused already.
void create_and_tell(const CallPtr& call, int8_t type, const std::vector<std::string>& keys,
                     std::vector<FindCoordinatorResponse::Coordinator> refused,
                     Reply<FindCoordinatorResponse> reply) {
    auto answer = [call, type, keys, found = std::move(refused),
                   reply = std::move(reply)](const std::string& no_topic) mutable {
        for (const auto& key : keys) found.push_back(locate(*call, type, key, no_topic));
        reply(respond(*call, found));
    };
    if (call->local.image->topic(topic_of(type))) return answer("");
    auto_create_topics(call, {std::string(topic_of(type))},
                       [answer = std::move(answer)](const auto& errors) mutable {
                           std::string why;
                           for (const auto& [topic, error] : errors)
                               why = "can't create " + topic + ": " + error.message;
                           answer(why);
                       });
}

}  // namespace

void find_coordinator(CallPtr call, FindCoordinatorRequest request,
                      Reply<FindCoordinatorResponse> reply) {
    auto keys = call->version >= 4 ? request.coordinator_keys : std::vector{request.key};
    const int8_t type = request.key_type;
    std::vector<FindCoordinatorResponse::Coordinator> refused;
    std::erase_if(keys, [&](const std::string& key) {
        auto why = why_forbidden(*call, type, key);
        if (!why && type == share_group && !share::parse_key(key))
            why = {ErrorCode::invalid_request, "The key must be groupId:topicId:partition"};
        if (why) refused.push_back(no_coordinator(key, why->code, why->message));
        return why.has_value();
    });
    if (keys.empty() && !refused.empty()) return reply(respond(*call, refused));
    if (const auto why = why_none(*call, type)) {
        for (const auto& key : keys)
            refused.push_back(no_coordinator(key, why->code, why->message));
        return reply(respond(*call, refused));
    }
    NamedTopics topics(std::in_place);
    if (auto topic = call->local.image->topic(topic_of(type))) topics->insert(std::move(topic));
    when_leaders_known(
        call, replaceable_coordinators(*call, type, keys), std::move(topics),
        [call, type, keys, refused = std::move(refused), reply = std::move(reply)]() mutable {
            create_and_tell(call, type, keys, std::move(refused), std::move(reply));
        });
}

}  // namespace broker::handlers
