// The APIs that change metadata: the controller decides, and the answer leaves once this broker
// acts by what was decided.
#include "broker/handlers/controlled.h"

#include "broker/audit/topic.h"
#include "broker/handlers/config_resources.h"
#include "broker/handlers/handlers.h"
#include "broker/membership/controller_link.h"
#include "broker/replicas/metadata_follower.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "io/shard.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using rights::Operation;
using rights::ResourceType;

auto& results(kafka::CreateTopicsResponse& response) { return response.topics; }
auto& results(kafka::CreatePartitionsResponse& response) { return response.results; }
auto& results(kafka::DeleteTopicsResponse& response) { return response.responses; }
auto& results(kafka::AlterConfigsResponse& response) { return response.responses; }
auto& results(kafka::IncrementalAlterConfigsResponse& response) { return response.responses; }

template <class Response>
void add_results(Response& to, Response part) {
    std::ranges::move(results(part), std::back_inserter(results(to)));
}

/// Takes out of a request what `why(row)` has something against, and answers for it.
template <class Request, class Row, class Why, class Response>
void take_refused(Request& request, std::vector<Row> Request::*rows, Why why, Response& answer) {
    std::erase_if(request.*rows, [&](const Row& row) {
        const std::optional<kafka::Error> error = why(row);
        if (!error) return false;
        Request alone;
        (alone.*rows).push_back(row);
        add_results(answer, refused(alone, *error));
        return true;
    });
}

/// Why the client may not change the topic. How many partitions __consumer_offsets has decides
/// where each group's positions lie, so nobody may make, grow or delete what is internal.
std::optional<kafka::Error> why_unchangeable(const Call& call, const kafka::Right& right,
                                             const std::string& topic) {
    if (auto why = why_refused(call, right, topic)) return why;
    if (!internal_topic(topic)) return std::nullopt;
    return kafka::Error{kafka::ErrorCode::invalid_topic_exception,
                        "internal topics are managed by the cluster itself"};
}

// What is refused here, before anybody looks whether it exists.

kafka::CreateTopicsResponse take_refused(const Call& call, kafka::CreateTopicsRequest& request) {
    constexpr auto to_create =
        kafka::right(ApiKey::create_topics, Operation::create, ResourceType::topic);
    kafka::CreateTopicsResponse out;
    take_refused(
        request, &kafka::CreateTopicsRequest::topics,
        [&](const auto& topic) { return why_unchangeable(call, to_create, topic.name); }, out);
    return out;
}

kafka::CreatePartitionsResponse take_refused(const Call& call,
                                             kafka::CreatePartitionsRequest& request) {
    constexpr auto to_alter =
        kafka::right(ApiKey::create_partitions, Operation::alter, ResourceType::topic);
    kafka::CreatePartitionsResponse out;
    take_refused(
        request, &kafka::CreatePartitionsRequest::topics,
        [&](const auto& topic) { return why_unchangeable(call, to_alter, topic.name); }, out);
    return out;
}

/// Kafka shuffles the results, so that their order does not tell which topics exist. Here it does
/// not depend on that.
kafka::DeleteTopicsResponse take_refused(const Call& call, kafka::DeleteTopicsRequest& request) {
    constexpr auto to_delete =
        kafka::right(ApiKey::delete_topics, Operation::remove, ResourceType::topic);
    constexpr auto to_see =
        kafka::right(ApiKey::delete_topics, Operation::describe, ResourceType::topic);
    const auto& image = *call.local.image;
    kafka::DeleteTopicsResponse out;
    const auto why = [&](const std::string& name) {
        return why_unchangeable(call, to_delete, name);
    };
    take_refused(
        request, &kafka::DeleteTopicsRequest::topics,
        [&](const auto& asked) -> std::optional<kafka::Error> {
            if (asked.name) return why(*asked.name);
            const auto topic = image.topic(asked.topic_id);
            return topic ? why(topic->name) : std::nullopt;
        },
        out);
    for (auto& row : out.responses) {
        const auto topic = row.name ? nullptr : image.topic(row.topic_id);
        if (topic && may(call, to_see, topic->name)) row.name = topic->name;
    }
    take_refused(request, &kafka::DeleteTopicsRequest::topic_names, why, out);
    return out;
}

template <ApiKey api, class Response, class Request>
Response take_refused_resources(const Call& call, Request& request) {
    Response out;
    take_refused(
        request, &Request::resources,
        [&](const auto& resource) {
            auto why = why_configs_refused<api, Operation::alter_configs>(
                call, resource.resource_type, resource.resource_name);
            return why ? why : audit::why_configs_fixed(resource);
        },
        out);
    return out;
}
auto take_refused(const Call& call, kafka::AlterConfigsRequest& request) {
    return take_refused_resources<ApiKey::alter_configs, kafka::AlterConfigsResponse>(call,
                                                                                      request);
}
auto take_refused(const Call& call, kafka::IncrementalAlterConfigsRequest& request) {
    return take_refused_resources<ApiKey::incremental_alter_configs,
                                  kafka::IncrementalAlterConfigsResponse>(call, request);
}

/// Leaves out of an answer what the client may not be told.
template <class Response>
void leave_out_configs(const Call&, Response&) {}
template <>
void leave_out_configs(const Call& call, kafka::CreateTopicsResponse& response) {
    constexpr auto to_see =
        kafka::right(ApiKey::create_topics, Operation::describe_configs, ResourceType::topic);
    for (auto& topic : response.topics) {
        if (topic.error_code != kafka::ErrorCode::none || may(call, to_see, topic.name)) continue;
        topic.topic_config_error_code = to_see.refusal;
        topic.num_partitions = -1;
        topic.replication_factor = -1;
        topic.configs.reset();
    }
}

/// Who was refused for its quota waits by itself, and others that share its connection don't.
template <class Response>
void throttle(const Call& call, Response& response, Reply<Response>& reply) {
    if (response.throttle_time_ms == 0) return;
    call.local.counters.throttled(rights::Quota::controller_mutation_rate,
                                  response.throttle_time_ms);
    if (std::ranges::any_of(results(response), [](const auto& row) {
            return row.error_code == kafka::ErrorCode::throttling_quota_exceeded;
        }))
        reply.let_go_on();
}

/// Each topic or resource by itself.
template <class Request, class Response>
void change(CallPtr call, Request request, Reply<Response> reply) {
    auto refused = take_refused(*call, request);
    ask_controller(
        call, std::move(request),
        [call, refused = std::move(refused), reply = std::move(reply)](Response response) mutable {
            throttle(*call, response, reply);
            leave_out_configs(*call, response);
            add_results(response, std::move(refused));
            reply(response);
        },
        call->version);
}

/// What needs nothing but a right to the cluster, and the controller's answer.
template <class Request, class Response>
void pass_on(CallPtr call, const kafka::Right& right, Request request, Reply<Response> reply) {
    if (const auto why = why_refused(*call, right)) return reply(refused(request, *why));
    ask_controller(
        call, std::move(request),
        [reply = std::move(reply)](Response response) mutable { reply(response); }, call->version);
}

}  // namespace

void take_to_controller(const CallPtr& call, std::shared_ptr<controller::AnyRequest> request,
                        std::chrono::milliseconds patience,
                        base::Function<void(const kafka::Error&)> done,
                        std::optional<kafka::Version> version, bool for_client) {
    const auto deadline = io::monotonic_clock() + patience.count();
    controller::Requester client;
    if (for_client) client = {call->who->principal, call->client_id, call->client_host};
    call->services.controller.ask_any(
        std::move(request), patience, call->local.shard,
        [call, deadline, done = std::move(done)](const kafka::Error& error, int64_t index) mutable {
            if (error.code != kafka::ErrorCode::none) return done(error);
            call->services.metadata.when_at(
                index, call->local.shard, [call, done = std::move(done)]() mutable { done({}); },
                std::chrono::milliseconds(
                    std::max<base::InstantMs>(0, deadline - io::monotonic_clock())));
        },
        version, std::move(client));
}

#define CHANGES(handler, Name)                                                                     \
    void handler(CallPtr call, kafka::Name##Request request, Reply<kafka::Name##Response> reply) { \
        change(std::move(call), std::move(request), std::move(reply));                             \
    }
CHANGES(create_topics, CreateTopics)
CHANGES(delete_topics, DeleteTopics)
CHANGES(create_partitions, CreatePartitions)
CHANGES(alter_configs, AlterConfigs)
CHANGES(incremental_alter_configs, IncrementalAlterConfigs)
#undef CHANGES

#define PASSED_ON(handler, operation, Name)                                                        \
    void handler(CallPtr call, kafka::Name##Request request, Reply<kafka::Name##Response> reply) { \
        pass_on(std::move(call),                                                                   \
                kafka::right(ApiKey::handler, Operation::operation, ResourceType::cluster),        \
                std::move(request), std::move(reply));                                             \
    }
PASSED_ON(elect_leaders, alter, ElectLeaders)
PASSED_ON(alter_partition_reassignments, alter, AlterPartitionReassignments)
PASSED_ON(list_partition_reassignments, describe, ListPartitionReassignments)
PASSED_ON(describe_quorum, describe, DescribeQuorum)
PASSED_ON(update_features, alter, UpdateFeatures)
PASSED_ON(unregister_broker, alter, UnregisterBroker)
PASSED_ON(add_raft_voter, alter, AddRaftVoter)
PASSED_ON(remove_raft_voter, alter, RemoveRaftVoter)
#undef PASSED_ON

}  // namespace broker::handlers
