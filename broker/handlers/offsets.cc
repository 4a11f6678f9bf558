// OffsetCommit, TxnOffsetCommit and OffsetDelete. The group's coordinator does the work; these
// handlers resolve topic ids, and filter out unknown and denied topics.
#include <algorithm>

#include "absl/container/flat_hash_map.h"
#include "broker/handlers/denials.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/resolve.h"
#include "broker/requests/transaction_links.h"
#include "coordination/replies.h"
#include "groups/coordinators.h"
#include "kafka/messages/offset_commit.h"
#include "kafka/messages/offset_delete.h"
#include "kafka/messages/txn_offset_commit.h"
#include "metadata/features.h"
#include "replication/partitions.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

/// Moves the partitions that the topic lacks to `results`, with `code`. `topic` is null if it does
/// not exist or is denied to the client.
void take_refused(const metadata::Topic* topic, ErrorCode code, auto& partitions, auto& answers) {
    std::erase_if(partitions, [&](const auto& p) {
        if (topic != nullptr && topic->partition(p.partition_index) != nullptr) return false;
        answers.push_back({p.partition_index, code});
        return true;
    });
}

/// Removes unknown partitions and denied topics from the request, and returns their errors.
/// Resolves topic ids to names.
template <class Response>
Response take_refused(const Call& call, const kafka::Right& right, bool by_id, auto& request) {
    Response refused;
    std::erase_if(request.topics, [&](auto& asked) {
        auto topic = find_topic(*call.local.image, {asked.name, asked.topic_id, by_id});
        if (topic) {
            asked.name = topic->name;
            asked.topic_id = topic->id;
        }
        auto code = ErrorCode::unknown_topic_id;
        if (topic || !by_id) code = authorize(call, right, asked.name);
        if (code == ErrorCode::none) code = ErrorCode::unknown_topic_or_partition;
        else topic = nullptr;
        typename decltype(Response::topics)::value_type out;
        out.name = asked.name;
        out.topic_id = asked.topic_id;
        take_refused(topic.get(), code, asked.partitions, out.partitions);
        const bool all = asked.partitions.empty() && (!topic || !out.partitions.empty());
        if (all || !out.partitions.empty()) refused.topics.push_back(std::move(out));
        return all;
    });
    return refused;
}

/// Returns a callback that merges `rejected` into the coordinator's response, and replies.
template <class Response>
base::Function<void(Response)> adding(CallPtr call, const auto& request, Response refused,
                                      Reply<Response> reply) {
    absl::flat_hash_map<std::string, base::Uuid> ids;
    for (const auto& asked : request.topics) ids.emplace(asked.name, asked.topic_id);
    return [call = std::move(call), refused = std::move(refused), ids = std::move(ids),
            reply = std::move(reply)](Response response) mutable {
        for (auto& topic : response.topics) topic.topic_id = ids[topic.name];
        std::move(refused.topics.begin(), refused.topics.end(),
                  std::back_inserter(response.topics));
        reply(response);
    };
}

}  // namespace

void offset_commit(CallPtr call, kafka::OffsetCommitRequest request,
                   Reply<kafka::OffsetCommitResponse> reply) {
    using Response = kafka::OffsetCommitResponse;
    constexpr auto of_group =
        kafka::right(ApiKey::offset_commit, Operation::read, ResourceType::group);
    constexpr auto of_topic =
        kafka::right(ApiKey::offset_commit, Operation::read, ResourceType::topic);
    if (const auto code = authorize(*call, of_group, request.group_id); code != ErrorCode::none)
        return reply(groups::refuse(request, code));
    auto refused = take_refused<Response>(*call, of_topic, call->version >= 10, request);
    if (request.topics.empty() && !refused.topics.empty()) return reply(refused);
    auto done = adding(call, request, std::move(refused), std::move(reply));
    auto& coordinators = call->services.groups;
    coordinators.commit(call->local.shard, std::move(request), client_of(*call), std::move(done));
}

namespace {

/// The check of whether the group's partition of __consumer_offsets is part of the transaction.
VerificationRequest question_of(const Call& call, const kafka::TxnOffsetCommitRequest& request,
                                const base::TopicPartition& partition) {
    constexpr kafka::Version knows_abortable = 4, adds_its_partition = 5;
    return {.partition = partition,
            .topic = std::string(offsets_topic),
            .transactional_id = request.transactional_id,
            .producer = {request.producer_id, request.producer_epoch},
            .client_version = call.version >= adds_its_partition ? int16_t{2} : int16_t{0},
            .knows_abortable = call.version >= knows_abortable,
            .timeout = std::chrono::milliseconds(call.services.settings.groups.commit_timeout_ms)};
}

/// Authorizes the transactional id and the group.
ErrorCode refusal(const Call& call, const kafka::TxnOffsetCommitRequest& request) {
    constexpr auto of_id =
        kafka::right(ApiKey::txn_offset_commit, Operation::write, ResourceType::transactional_id);
    constexpr auto of_group =
        kafka::right(ApiKey::txn_offset_commit, Operation::read, ResourceType::group);
    const auto code = broker::authorize(call, of_id, request.transactional_id);
    return code != ErrorCode::none ? code : broker::authorize(call, of_group, request.group_id);
}

}  // namespace

void txn_offset_commit(CallPtr call, kafka::TxnOffsetCommitRequest request,
                       Reply<kafka::TxnOffsetCommitResponse> reply) {
    using Response = kafka::TxnOffsetCommitResponse;
    constexpr auto of_topic =
        kafka::right(ApiKey::txn_offset_commit, Operation::read, ResourceType::topic);
    const auto& image = *call->local.image;
    if (const auto code = refusal(*call, request); code != ErrorCode::none)
        return reply(groups::refuse(request, code));
    // An older broker could not read the records.
    if (!metadata::transactions_served(*call->local.newest))
        return reply(groups::refuse(request, ErrorCode::unsupported_version));
    auto refused = take_refused<Response>(*call, of_topic, call->version >= 6, request);
    if (request.topics.empty()) return reply(refused);
    auto& services = call->services;
    const auto coordinator = resolve(image, *call->local.newest, {.name = offsets_topic},
                                     coordinating_partition(image, offsets_topic, request.group_id),
                                     services.settings.id);
    auto done = adding(call, request, std::move(refused), std::move(reply));
    if (coordinator.error != ErrorCode::none)
        return done(groups::refuse(request, ErrorCode::not_coordinator));
    auto question = question_of(*call, request, coordinator.id);
    services.partitions.home(coordinator.id)
        .run([&services, &from = call->local.shard, client = client_of(*call),
              question = std::move(question), request = std::move(request),
              done = std::move(done)]() mutable {
            auto then = [&services, &from, client = std::move(client), request = std::move(request),
                         done = std::move(done)](ErrorCode refused) mutable {
                if (refused == ErrorCode::none)
                    return services.groups.commit(from, std::move(request), client,
                                                  std::move(done));
                const auto error = groups::answer_for_failed_write(refused);
                coordination::reply_on(from, std::move(done))(groups::refuse(request, error));
            };
            services.transaction_links.gate().verify(std::move(question), std::move(then));
        });
}

void offset_delete(CallPtr call, kafka::OffsetDeleteRequest request,
                   Reply<kafka::OffsetDeleteResponse> reply) {
    using Response = kafka::OffsetDeleteResponse;
    constexpr auto of_group =
        kafka::right(ApiKey::offset_delete, Operation::remove, ResourceType::group);
    constexpr auto of_topic =
        kafka::right(ApiKey::offset_delete, Operation::read, ResourceType::topic);
    if (turned_away(*call, of_group, request.group_id, reply)) return;
    Response refused;
    std::erase_if(request.topics, [&](auto& asked) {
        const auto forbidden = authorize(*call, of_topic, asked.name);
        const bool seen = forbidden == ErrorCode::none;
        const auto topic = seen ? call->local.image->topic(asked.name) : nullptr;
        Response::OffsetDeleteResponseTopic out{.name = asked.name, .partitions = {}};
        take_refused(topic.get(), seen ? ErrorCode::unknown_topic_or_partition : forbidden,
                     asked.partitions, out.partitions);
        if (!out.partitions.empty()) refused.topics.push_back(std::move(out));
        return asked.partitions.empty();
    });
    if (request.topics.empty() && !refused.topics.empty()) return reply(refused);
    auto& coordinators = call->services.groups;
    coordinators.delete_offsets(
        call->local.shard, std::move(request), client_of(*call),
        [call, refused = std::move(refused), reply = std::move(reply)](Response response) mutable {
            if (response.error_code == ErrorCode::none)
                std::ranges::move(refused.topics, std::back_inserter(response.topics));
            reply(response);
        });
}

}  // namespace broker::handlers
