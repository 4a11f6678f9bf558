#include "common/kafka/messages/metadata.h"

#include <set>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "broker/handlers/auto_create_topics.h"
#include "broker/handlers/handlers.h"
#include "broker/replicas/awaited_elections.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/known_leaders.h"
#include "broker/requests/quota_wait.h"
#include "broker/requests/rights.h"
#include "broker/shard/fair_worker.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/names.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::MetadataRequest;
using kafka::MetadataResponse;
using Failures = std::map<std::string, kafka::Error>;

constexpr auto to_see_metadata =
    kafka::right(kafka::ApiKey::metadata, rights::Operation::describe, rights::ResourceType::topic);
constexpr auto to_create_missing =
    kafka::right(kafka::ApiKey::metadata, rights::Operation::create, rights::ResourceType::topic);

bool wants_all(const MetadataRequest& request, kafka::Version version) {
    return !request.topics || (version == 0 && request.topics->empty());
}

std::shared_ptr<const metadata::Topic> requested_topic(
    const metadata::Image& image, const MetadataRequest::MetadataRequestTopic& asked) {
    return asked.name ? image.topic(*asked.name) : image.topic(asked.topic_id);
}

MetadataResponse::MetadataResponseTopic describe(const Call& call, const metadata::Topic& topic,
                                                 bool with_operations) {
    const metadata::Image& image = *call.local.image;
    MetadataResponse::MetadataResponseTopic out;
    out.name = topic.name;
    out.topic_id = topic.id;
    out.is_internal = metadata::topic_policy(topic).listed_as_internal;
    if (with_operations)
        out.topic_authorized_operations =
            authorized_operations(call, rights::ResourceType::topic, topic.name);
    for (const auto& p : topic.partitions) {
        auto& shown = out.partitions.emplace_back(
            shown_partition<MetadataResponse::MetadataResponsePartition>(image, *p));
        if (!call.isolated.contains({topic.id, p->index})) continue;
        if (call.leader_view) call.leader_view->mark_stale();  // another broker knows more
        shown.leader_id = metadata::kNoBroker.value;
        shown.error_code = ErrorCode::leader_not_available;
    }
    return out;
}

MetadataResponse::MetadataResponseTopic missing(const MetadataRequest::MetadataRequestTopic& asked,
                                                const Failures& failures) {
    MetadataResponse::MetadataResponseTopic out;
    out.name = asked.name;
    out.topic_id = asked.topic_id;
    if (!asked.name) {
        out.error_code = ErrorCode::unknown_topic_id;
    } else if (const auto failure = failures.find(*asked.name); failure != failures.end()) {
        out.error_code = failure->second.code;
    } else {
        out.error_code = controller::refused_name(*asked.name)
                             ? ErrorCode::invalid_topic_exception
                             : ErrorCode::unknown_topic_or_partition;
    }
    return out;
}

/// Whether there is such a topic or not.
MetadataResponse::MetadataResponseTopic forbidden(
    const MetadataRequest::MetadataRequestTopic& asked, ErrorCode code) {
    MetadataResponse::MetadataResponseTopic out;
    out.name = asked.name;
    if (!asked.name) out.topic_id = asked.topic_id;
    out.error_code = code;
    return out;
}

MetadataResponse::MetadataResponseTopic describe(const Call& call,
                                                 const MetadataRequest::MetadataRequestTopic& asked,
                                                 bool with_operations, const Failures& failures) {
    const auto topic = requested_topic(*call.local.image, asked);
    if (!topic && !asked.name) return missing(asked, failures);
    const auto refused = authorize(call, to_see_metadata, topic ? topic->name : *asked.name);
    if (refused != ErrorCode::none) return forbidden(asked, refused);
    return topic ? describe(call, *topic, with_operations) : missing(asked, failures);
}

MetadataResponse answer(const Call& call, const MetadataRequest& request,
                        const Failures& failures) {
    const metadata::Image& image = *call.local.image;
    MetadataResponse response;
    for (const auto* broker : reachable_brokers(image, call.listener)) {
        const auto* endpoint = broker->endpoint(call.listener);
        response.brokers.push_back(
            {broker->id.value, endpoint->host, endpoint->port, broker->rack});
    }
    response.cluster_id = image.cluster_id();
    response.controller_id = shown_controller(call);
    if (request.include_cluster_authorized_operations)

        response.cluster_authorized_operations =
            authorized_operations(call, rights::ResourceType::cluster);
    const bool operations = request.include_topic_authorized_operations;
    if (wants_all(request, call.version)) {
        for (const auto& [name, topic] : image.topics())
            if (is_authorized(call, to_see_metadata, name))
                response.topics.push_back(describe(call, *topic, operations));
        return response;
    }
    absl::flat_hash_set<std::pair<std::string_view, base::Uuid>> told(request.topics->size());
    response.topics.reserve(request.topics->size());
    for (const auto& asked : *request.topics) {
        // Each once, or a small request could ask for a huge answer.
        const auto name = asked.name ? std::string_view(*asked.name) : std::string_view();
        if (!told.emplace(name, asked.topic_id).second) continue;
        response.topics.push_back(describe(call, asked, operations, failures));
    }
    return response;
}

/// Version 0 has no offline replicas: it leaves them out, and marks their partitions.
void remove_offline_replicas(MetadataResponse& response) {
    std::set<int32_t> listed;
    for (const auto& broker : response.brokers) listed.insert(broker.node_id);
    const auto is_offline = [&](int32_t id) { return !listed.contains(id); };
    for (auto& topic : response.topics)
        for (auto& p : topic.partitions) {
            std::erase_if(p.isr_nodes, is_offline);
            if (std::erase_if(p.replica_nodes, is_offline) > 0 && p.error_code == ErrorCode::none)
                p.error_code = ErrorCode::replica_not_available;
        }
}

/// The answer, of which the connection keeps in mind whom it sends the client to.
MetadataResponse tell(const Call& call, const MetadataRequest& request, const Failures& failures) {
    auto response = answer(call, request, failures);
    if (call.version == 0) remove_offline_replicas(response);
    if (!call.leader_view) return response;
    std::set<int32_t> leaders;
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) leaders.insert(p.leader_id);
    const auto now = io::monotonic_clock();
    if (!response.topics.empty())
        call.leader_view->on_refreshed(call.local.image->position().index);
    for (const auto id : leaders) call.leader_view->on_leader_named(base::BrokerId{id}, now);
    return response;
}

/// Topics by name that don't exist and may be made. Those that this client may not make fail.
std::set<std::string> new_topics(const Call& call, const MetadataRequest& request,
                                 Failures& failures) {
    std::set<std::string> names;
    if (wants_all(request, call.version) || !call.services.settings.auto_create_topics)
        return names;
    if (call.version >= 4 && !request.allow_auto_topic_creation) return names;
    for (const auto& asked : *request.topics) {
        if (!asked.name || call.local.image->topic(*asked.name) ||
            controller::refused_name(*asked.name) ||
            !is_authorized(call, to_see_metadata, *asked.name))
            continue;
        if (metadata::is_reserved(*asked.name)) continue;
        if (auto why = authorization_error(call, to_create_missing, *asked.name))
            failures.emplace(*asked.name, *std::move(why));
        else names.insert(*asked.name);
    }
    return names;
}

/// Whom the answer would send the client to, where others can take over.
std::set<base::BrokerId> replaceable_leaders(const Call& call, const MetadataRequest& request) {
    std::set<base::BrokerId> out;
    if (!elections_awaited(call)) return out;
    const MetadataResponse response = answer(call, request, {});
    for (const auto& topic : response.topics)
        for (const auto& shown : topic.partitions)
            if (has_successor(
                    *call.local.image->partition({topic.topic_id, shown.partition_index})))
                out.insert(base::BrokerId{shown.leader_id});
    return out;
}

void create_and_tell(const CallPtr& call, MetadataRequest request, Reply<MetadataResponse> reply) {
    Failures failures;
    const auto names = new_topics(*call, request, failures);
    if (names.empty()) return reply(tell(*call, request, failures));
    auto_create_topics(call, names,
                       [call, request = std::move(request), forbidden = std::move(failures),
                        reply = std::move(reply)](Failures failed) mutable {
                           failed.merge(forbidden);
                           reply(tell(*call, request, failed));
                       });
}

/// Whether the response lists so many partitions that building it takes about a millisecond.
bool is_long_listing(const Call& call, const MetadataRequest& request) {
    constexpr size_t max_partitions = 2000;
    const metadata::Image& image = *call.local.image;
    if (image.partition_count() <= max_partitions) return false;
    if (wants_all(request, call.version)) return true;
    size_t partitions = 0;
    for (const auto& asked : *request.topics) {
        const auto topic = requested_topic(image, asked);
        if (topic) partitions += topic->partitions.size();
        if (partitions > max_partitions) return true;
    }
    return false;
}

size_t memory_of(const MetadataRequest& request) {
    size_t bytes = sizeof request;
    if (!request.topics) return bytes;
    for (const auto& topic : *request.topics)
        bytes += sizeof topic + (topic.name ? topic.name->size() : 0);
    return bytes;
}

using MetadataStep = void (*)(const CallPtr&, MetadataRequest, Reply<MetadataResponse>);

/// A long listing waits for its turn, so that a crowd of them does not delay other requests. Its
/// connection starts no further request meanwhile, as only the response to a connection's sole
/// request waits for memory. If there is no memory to keep the request, it does not wait.
void run_in_turn(MetadataStep step, const CallPtr& call, MetadataRequest request,
                 Reply<MetadataResponse> reply) {
    auto memory = is_long_listing(*call, request)
                      ? call->services.memory.pipelines.reserve(memory_of(request))
                      : io::MemoryHold();
    if (!memory) return step(call, std::move(request), std::move(reply));
    reply.run_exclusively([] {});
    call->local.long_tasks.run(user_for_turns(call->principal.get(), call->client_host),
                               [step, call, request = std::move(request), reply = std::move(reply),
                                memory = std::move(memory)]() mutable {
                                   if (!reply.is_open()) return;
                                   const RequestTime time(call);
                                   step(call, std::move(request), std::move(reply));
                               });
}

NamedTopics named_topics(const Call& call, const MetadataRequest& request) {
    if (wants_all(request, call.version)) return std::nullopt;
    NamedTopics topics(std::in_place);
    for (const auto& asked : *request.topics)
        if (auto topic = requested_topic(*call.local.image, asked))
            topics->insert(std::move(topic));
    return topics;
}

void await_leaders(const CallPtr& call, MetadataRequest request, Reply<MetadataResponse> reply) {
    auto leaders = replaceable_leaders(*call, request);
    // In a second wait for its turn, a leader could fail unnoticed.
    if (leaders.empty() && in_session(*call))
        return create_and_tell(call, std::move(request), std::move(reply));
    auto topics = named_topics(*call, request);
    when_leaders_known(call, std::move(leaders), std::move(topics),
                       [call, request = std::move(request), reply = std::move(reply)]() mutable {
                           run_in_turn(create_and_tell, call, std::move(request), std::move(reply));
                       });
}

}  // namespace

void metadata(CallPtr call, MetadataRequest request, Reply<MetadataResponse> reply) {
    // Java clients send an empty name with a topic id.
    if (request.topics && call->version >= 12)
        for (auto& topic : *request.topics)
            if (!topic.topic_id.is_zero()) topic.name.reset();
    run_in_turn(await_leaders, call, std::move(request), std::move(reply));
}

}  // namespace broker::handlers
