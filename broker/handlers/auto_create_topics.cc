#include "broker/handlers/auto_create_topics.h"

#include <algorithm>

#include "broker/handlers/controlled.h"
#include "broker/membership/controller_link.h"
#include "broker/requests/auditing.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/internal_topics.h"
#include "common/metadata/internal_topics.h"
#include "services/link/sync_topics.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

kafka::CreateTopicsRequest::CreatableTopic creatable_topic(const Call& call,
                                                           const std::string& name) {
    if (const auto& policy = metadata::topic_policy(name); !policy.partitions_option.empty())
        return internal_topic(policy, *call.local.image, configs(call));
    kafka::CreateTopicsRequest::CreatableTopic topic;
    topic.name = name;
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    return topic;
}

/// Errors that a client does not expect when it has only named a topic. They are mapped to
/// UNKNOWN_TOPIC_OR_PARTITION, which it retries.
bool is_not_created_yet(kafka::ErrorCode code) {
    using enum kafka::ErrorCode;
    return code == throttling_quota_exceeded || code == request_timed_out || code == not_controller;
}

void audit_auto_creation(const Call& call, const std::string& topic, kafka::ErrorCode error) {
    if (error == kafka::ErrorCode::topic_already_exists) return;
    record_audit_event(call.local, {.client = audit_client(call),
                                    .operation = std::string(kafka::CreateTopicsRequest::api.name),
                                    .resource_type = "topic",
                                    .resource = topic,
                                    .outcome = audit::outcome_of(error),
                                    .error = error,
                                    .details = {{"automatic", "true"}}});
}

/// A Metadata response has no text for its errors, and librdkafka reports only a timeout.
void log_violation(const Call& call, const std::string& topic, const std::string& reason) {
    if (call.local.refusals.should_log(topic + reason, call.local.shard.now()))
        spdlog::info("[{}] topic not auto-created for client {} at {}: {}", topic, call.client_id,
                     call.client_host, reason);
}

void request_auto_creation(const CallPtr& call, CreatableTopics topics,
                           base::Function<void(std::map<std::string, kafka::Error>)> done) {
    kafka::CreateTopicsRequest request;
    request.topics = std::move(topics);
    request.timeout_ms = 5'000;
    const bool for_client = std::ranges::any_of(request.topics, [](const auto& topic) {
        return metadata::topic_policy(topic.name).creation ==
               metadata::TopicPolicy::Creation::by_client;
    });
    handlers::ask_controller(
        call, std::move(request),
        [call, for_client,
         done = std::move(done)](const kafka::CreateTopicsResponse& response) mutable {
            std::map<std::string, kafka::Error> failed;
            for (const auto& topic : response.topics) {
                if (for_client) audit_auto_creation(*call, topic.name, topic.error_code);
                if (topic.error_code == kafka::ErrorCode::none)
                    spdlog::info("[{}] topic auto-created for client {} at {}", topic.name,
                                 call->client_id, call->client_host);
                else if (is_not_created_yet(topic.error_code))
                    failed[topic.name] = {kafka::ErrorCode::unknown_topic_or_partition,
                                          "not created yet: " + topic.error_message.value_or("")};
                else if (topic.error_code != kafka::ErrorCode::topic_already_exists)
                    failed[topic.name] = {topic.error_code, topic.error_message.value_or("")};
                if (topic.error_code == kafka::ErrorCode::policy_violation)
                    log_violation(*call, topic.name, topic.error_message.value_or(""));
            }
            done(std::move(failed));
        },
        std::nullopt, for_client);
}

/// The registry would take such a topic for another registry's, and stop working.
bool is_awaited_by_registry(const Call& call, const std::string& name) {
    return name == call.services.settings.registry_topic && !call.local.image->registry_topic();
}

/// As in Kafka, only one creation per topic is in flight, however often clients name it.
void auto_create_in_background(const CallPtr& call, CreatableTopics topics) {
    constexpr size_t max_topics = 1000;
    auto& creating = call->local.auto_creating;
    std::set<std::string> added;
    std::erase_if(topics, [&](const auto& topic) {
        return creating.size() >= max_topics || !creating.insert(topic.name).second;
    });
    for (const auto& topic : topics) added.insert(topic.name);
    if (added.empty()) return;
    request_auto_creation(call, std::move(topics), [&creating, added](const auto&) {
        for (const auto& name : added) creating.erase(name);
    });
}

}  // namespace

void auto_create_topics(const CallPtr& call, const std::set<std::string>& names,
                        base::Function<void(std::map<std::string, kafka::Error>)> done) {
    CreatableTopics topics;
    for (const auto& name : names) topics.push_back(creatable_topic(*call, name));
    auto_create_topics_as(call, std::move(topics), std::move(done));
}

void auto_create_topics_as(const CallPtr& call, CreatableTopics topics,
                           base::Function<void(std::map<std::string, kafka::Error>)> done) {
    // A link never copies into a topic that it has not created.
    std::map<std::string, kafka::Error> refused;
    CreatableTopics allowed;
    for (auto& topic : topics) {
        const std::string& name = topic.name;
        if (const auto link = links::link_that_selects(*call->local.image, name))
            refused[name] = {kafka::ErrorCode::unknown_topic_or_partition,
                             "not created automatically, as link " + link->name +
                                 " selects this name: create it at the source, or here explicitly"};
        else if (is_awaited_by_registry(*call, name))
            refused[name] = {kafka::ErrorCode::unknown_topic_or_partition,
                             "not created automatically, as the schema registry needs this name "
                             "(schema.registry.topic)"};
        else allowed.push_back(std::move(topic));
    }
    if (allowed.empty()) return done(std::move(refused));
    auto finish = [refused = std::move(refused),
                   done = std::move(done)](std::map<std::string, kafka::Error> failed) mutable {
        failed.merge(refused);
        done(std::move(failed));
    };
    // Waiting for an absent controller would hold up the connection's later responses.
    const bool waits = differs(*call, config::Difference::wait_for_new_topic) &&
                       in_session(*call) && call->services.controller.controller_id() >= 0;
    if (waits) return request_auto_creation(call, std::move(allowed), std::move(finish));
    auto_create_in_background(call, std::move(allowed));
    finish({});
}

}  // namespace broker
