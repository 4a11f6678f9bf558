// The APIs that change metadata: the controller decides, and the answer leaves once this broker
// acts by what was decided.
#include "broker/handlers/controlled.h"

#include "broker/audit/topic.h"
#include "broker/handlers/handlers.h"
#include "broker/membership/controller_link.h"
#include "broker/replicas/metadata_follower.h"
#include "broker/requests/rights.h"
#include "common/base/contains.h"
#include "common/config/balancer_options.h"
#include "common/io/shard.h"
#include "common/metadata/internal_topics.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using rights::Operation;
using rights::ResourceType;

/// Leaves out of an answer what the client may not be told.
template <class Response>
void leave_out_configs(const Call&, Response&) {}
template <>
void leave_out_configs(const Call& call, kafka::CreateTopicsResponse& response) {
    constexpr auto to_see =
        kafka::right(ApiKey::create_topics, Operation::describe_configs, ResourceType::topic);
    for (auto& topic : response.topics) {
        if (topic.error_code != kafka::ErrorCode::none || is_authorized(call, to_see, topic.name))
            continue;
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
    if (std::ranges::any_of(controller::resource_results(response), [](const auto& row) {
            return row.error_code == kafka::ErrorCode::throttling_quota_exceeded;
        }))
        reply.skip_pause();
}

template <class Request>
bool has_no_resources(const Request& request) {
    if constexpr (requires { request.resources; }) return request.resources.empty();
    else if constexpr (requires { request.topic_names; })
        return request.topics.empty() && request.topic_names.empty();
    else return request.topics.empty();
}

/// Only a broker knows its log directories. As in Kafka, it checks the requests for itself.
template <class Resource>
std::optional<kafka::Error> why_not_cordoned(const Call& call, const Resource& resource) {
    constexpr int8_t broker_resource = 4;
    [[maybe_unused]] constexpr int8_t set_operation = 0, append_operation = 2;
    const Settings& settings = call.services.settings;
    if (resource.resource_type != broker_resource ||
        resource.resource_name != std::to_string(settings.id.value))
        return std::nullopt;
    for (const auto& c : resource.configs) {
        if (c.name != config::cordoned_log_dirs || !c.value) continue;
        if constexpr (requires { c.config_operation; })
            if (c.config_operation != set_operation && c.config_operation != append_operation)
                continue;
        const auto entries = base::split_list(*c.value);
        if (entries.size() == 1 && entries.front() == config::all_log_dirs) continue;
        for (const std::string& entry : entries)
            if (!base::contains(settings.log_dirs, entry))
                return kafka::Error{
                    kafka::ErrorCode::invalid_request,
                    "cordoned.log.dirs must be * alone, or list directories of log.dirs, which " +
                        entry.substr(0, 200) + " is not"};
    }
    return std::nullopt;
}

std::optional<kafka::Error> reserved_config_error(
    const kafka::CreateTopicsRequest::CreatableTopic& topic) {
    for (const auto& c : topic.configs)
        if (c.name == metadata::registry_marker && c.value != "false")
            return kafka::Error{kafka::ErrorCode::policy_violation,
                                std::string(metadata::registry_marker_is_reserved)};
    return std::nullopt;
}

/// Each topic or resource by itself.
template <class Request, class Response>
void change(CallPtr call, Request request, Reply<Response> reply) {
    BrokerCheck check(*call);
    auto refused = controller::take_refused(check, request);
    if constexpr (requires { request.resources; })
        controller::take_refused_rows(
            request, &Request::resources,
            [&](const auto& resource) {
                const auto fixed = audit::why_configs_fixed(resource);
                return fixed ? fixed : why_not_cordoned(*call, resource);
            },
            refused);
    if constexpr (std::is_same_v<Request, kafka::CreateTopicsRequest>)
        controller::take_refused_rows(request, &Request::topics, reserved_config_error, refused);
    if (has_no_resources(request) && !controller::resource_results(refused).empty())
        return reply(refused);
    ask_controller(
        call, std::move(request),
        [call, refused = std::move(refused), reply = std::move(reply)](Response response) mutable {
            throttle(*call, response, reply);
            leave_out_configs(*call, response);
            controller::add_results(response, std::move(refused));
            reply(response);
        },
        call->version);
}

std::chrono::milliseconds time_until(base::InstantMs deadline) {
    return std::chrono::milliseconds(
        std::max<base::InstantMs>(0, deadline - io::monotonic_clock()));
}

/// Whether the response depends on a topic that this broker may not have heard of yet.
bool has_unresolved_topic(const Call& call, const kafka::DeleteTopicsRequest& request) {
    const auto unresolved_name = [&](const std::string& name) {
        constexpr auto to_see =
            kafka::right(ApiKey::delete_topics, Operation::describe, ResourceType::topic);
        return !call.local.image->topic(name) && is_authorized(call, to_see, name);
    };
    return std::ranges::any_of(request.topic_names, unresolved_name) ||
           std::ranges::any_of(request.topics, [&](const auto& topic) {
               return topic.name ? unresolved_name(*topic.name)
                                 : !call.local.image->topic(topic.topic_id);
           });
}

}  // namespace

void when_metadata_is_current(const CallPtr& call, base::InstantMs deadline,
                              base::Function<void(const kafka::Error&)> done) {
    kafka::ListPartitionReassignmentsRequest probe;  // its response comes with the log's end
    probe.topics.emplace();
    auto wait = [call, deadline, done = std::move(done)](const kafka::Error& error,
                                                         int64_t index) mutable {
        if (error.code != kafka::ErrorCode::none) return done(error);
        auto verify = [call, index, done = std::move(done)]() mutable {
            if (call->local.image->position().index >= index) return done({});
            done({kafka::ErrorCode::request_timed_out,
                  "this broker has not caught up with the metadata log; try another one"});
        };
        call->services.metadata.when_at(index, call->local.shard, std::move(verify),
                                        time_until(deadline));
    };
    call->services.controller.ask_any(controller::any_request(std::move(probe)),
                                      time_until(deadline), call->local.shard, std::move(wait));
}

bool BrokerCheck::may(const kafka::Right& right, std::string_view name) const {
    return broker::is_authorized(call_, right, name);
}

std::optional<kafka::Error> BrokerCheck::why_refused(const kafka::Right& right,
                                                     std::string_view name) {
    if (auto why = broker::authorization_error(call_, right, name)) return why;
    // The partition count of __consumer_offsets decides where each group's offsets are stored.
    if (right.on != ResourceType::topic || right.operation == Operation::alter_configs ||
        right.operation == Operation::write ||
        metadata::topic_policy(image(), name).clients_may_manage)
        return std::nullopt;
    return kafka::Error{kafka::ErrorCode::invalid_topic_exception,
                        "internal topics are managed by the cluster itself"};
}

void take_to_controller(const CallPtr& call, std::shared_ptr<controller::AnyRequest> request,
                        std::chrono::milliseconds patience,
                        base::Function<void(const kafka::Error&)> done,
                        std::optional<kafka::Version> version, bool for_client) {
    const auto deadline = io::monotonic_clock() + patience.count();
    controller::Requester client;
    if (for_client) client = requester_of(*call);
    call->services.controller.ask_any(
        std::move(request), patience, call->local.shard,
        [call, deadline, done = std::move(done)](const kafka::Error& error, int64_t index) mutable {
            if (error.code != kafka::ErrorCode::none) return done(error);
            call->services.metadata.when_at(
                index, call->local.shard, [call, done = std::move(done)]() mutable { done({}); },
                time_until(deadline));
        },
        version, std::move(client));
}

#define CHANGES(handler, Name)                                                                     \
    void handler(CallPtr call, kafka::Name##Request request, Reply<kafka::Name##Response> reply) { \
        change(std::move(call), std::move(request), std::move(reply));                             \
    }
CHANGES(create_topics, CreateTopics)
CHANGES(create_partitions, CreatePartitions)
CHANGES(alter_configs, AlterConfigs)
CHANGES(incremental_alter_configs, IncrementalAlterConfigs)
#undef CHANGES

void delete_topics(CallPtr call, kafka::DeleteTopicsRequest request,
                   Reply<kafka::DeleteTopicsResponse> reply) {
    if (!has_unresolved_topic(*call, request))
        return change(std::move(call), std::move(request), std::move(reply));
    // An id is never forwarded unchecked: an older controller would not check it either.
    const auto deadline = io::monotonic_clock() + patience(request).count();
    when_metadata_is_current(call, deadline,
                             [call, deadline, request = std::move(request),
                              reply = std::move(reply)](const kafka::Error& error) mutable {
                                 if (error.code != kafka::ErrorCode::none)
                                     return reply(refused(request, error));
                                 request.timeout_ms = std::max(
                                     1, static_cast<int32_t>(time_until(deadline).count()));
                                 change(call, std::move(request), std::move(reply));
                             });
}

#define PASSED_ON(handler, operation, Name)                                                        \
    void handler(CallPtr call, kafka::Name##Request request, Reply<kafka::Name##Response> reply) { \
        constexpr auto right =                                                                     \
            kafka::right(ApiKey::handler, Operation::operation, ResourceType::cluster);            \
        forward_unless_denied(call, std::move(request), std::move(reply),                          \
                              authorization_error(*call, right));                                  \
    }
PASSED_ON(elect_leaders, alter, ElectLeaders)
PASSED_ON(alter_partition_reassignments, alter, AlterPartitionReassignments)
PASSED_ON(list_partition_reassignments, describe, ListPartitionReassignments)
PASSED_ON(describe_quorum, describe, DescribeQuorum)
PASSED_ON(update_features, alter, UpdateFeatures)
PASSED_ON(unregister_broker, alter, UnregisterBroker)
PASSED_ON(add_raft_voter, alter, AddRaftVoter)
PASSED_ON(remove_raft_voter, alter, RemoveRaftVoter)
PASSED_ON(unregister_controller, alter, UnregisterController)
PASSED_ON(alter_deleted_topic, alter, AlterDeletedTopic)
PASSED_ON(describe_deleted_topics, describe, DescribeDeletedTopics)
#undef PASSED_ON

}  // namespace broker::handlers
