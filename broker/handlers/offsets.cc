// OffsetCommit, TxnOffsetCommit and OffsetDelete. The group's coordinator does the work; these
// handlers resolve topic ids, and filter out unknown and denied topics.
#include <algorithm>

#include "absl/container/flat_hash_map.h"
#include "broker/handlers/denials.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/resolve.h"
#include "broker/requests/transaction_links.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_delete.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "replication/partitions.h"
#include "services/coordination/replies.h"
#include "services/groups/coordinators.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

/// Moves the partitions that the topic lacks to `results`, with `code`. `topic` is null if it does
/// not exist or is denied to the client.
void remove_rejected(const metadata::Topic* topic, ErrorCode code, auto& partitions,
                     auto& results) {
    std::erase_if(partitions, [&](const auto& p) {
        if (topic != nullptr && topic->partition(p.partition_index) != nullptr) return false;
        results.push_back({p.partition_index, code});
        return true;
    });
}

/// Removes unknown partitions and denied topics from the request, and returns their errors.
/// Resolves topic ids to names.
template <class Response>
Response remove_rejected(const Call& call, const kafka::Right& right, bool by_id, auto& request) {
    Response rejected;
    std::erase_if(request.topics, [&](auto& requested) {
        auto topic = find_topic(*call.local.image, {requested.name, requested.topic_id, by_id});
        if (topic) {
            requested.name = topic->name;
            requested.topic_id = topic->id;
        }
        auto code = ErrorCode::unknown_topic_id;
        if (topic || !by_id) code = authorize(call, right, requested.name);
        if (code == ErrorCode::none) code = ErrorCode::unknown_topic_or_partition;
        else topic = nullptr;
        typename decltype(Response::topics)::value_type out;
        out.name = requested.name;
        out.topic_id = requested.topic_id;
        remove_rejected(topic.get(), code, requested.partitions, out.partitions);
        const bool all = requested.partitions.empty() && (!topic || !out.partitions.empty());
        if (all || !out.partitions.empty()) rejected.topics.push_back(std::move(out));
        return all;
    });
    return rejected;
}

/// Returns a callback that merges `rejected` into the coordinator's response, and replies.
template <class Response>
base::Function<void(Response)> with_rejected(CallPtr call, const auto& request, Response rejected,
                                             Reply<Response> reply) {
    absl::flat_hash_map<std::string, base::Uuid> ids;
    for (const auto& requested : request.topics) ids.emplace(requested.name, requested.topic_id);
    return [call = std::move(call), rejected = std::move(rejected), ids = std::move(ids),
            reply = std::move(reply)](Response response) mutable {
        for (auto& topic : response.topics) topic.topic_id = ids[topic.name];
        std::move(rejected.topics.begin(), rejected.topics.end(),
                  std::back_inserter(response.topics));
        reply(response);
    };
}

}  // namespace

void offset_commit(CallPtr call, kafka::OffsetCommitRequest request,
                   Reply<kafka::OffsetCommitResponse> reply) {
    using Response = kafka::OffsetCommitResponse;
    constexpr auto group_right =
        kafka::right(ApiKey::offset_commit, Operation::read, ResourceType::group);
    constexpr auto topic_right =
        kafka::right(ApiKey::offset_commit, Operation::read, ResourceType::topic);
    if (const auto code = authorize(*call, group_right, request.group_id); code != ErrorCode::none)
        return reply(groups::refuse(request, code));
    auto rejected = remove_rejected<Response>(*call, topic_right, call->version >= 10, request);
    if (request.topics.empty() && !rejected.topics.empty()) return reply(rejected);
    auto done = with_rejected(call, request, std::move(rejected), std::move(reply));
    auto& coordinators = call->services.groups;
    coordinators.commit(call->local.shard, std::move(request), client_of(*call), std::move(done));
}

namespace {

/// The check of whether the group's partition of __consumer_offsets is part of the transaction.
VerificationRequest verification_for(const Call& call, const kafka::TxnOffsetCommitRequest& request,
                                     const base::TopicPartition& partition) {
    constexpr kafka::Version knows_abortable = 4, adds_its_partition = 5;
    return {.partition = partition,
            .topic = std::string(metadata::offsets_topic),
            .transactional_id = request.transactional_id,
            .producer = {request.producer_id, request.producer_epoch},
            .client_version = call.version >= adds_its_partition ? int16_t{2} : int16_t{0},
            .knows_abortable = call.version >= knows_abortable,
            .timeout = std::chrono::milliseconds(call.services.settings.groups.commit_timeout_ms)};
}

/// Authorizes the transactional id and the group.
ErrorCode refusal(const Call& call, const kafka::TxnOffsetCommitRequest& request) {
    constexpr auto id_right =
        kafka::right(ApiKey::txn_offset_commit, Operation::write, ResourceType::transactional_id);
    constexpr auto group_right =
        kafka::right(ApiKey::txn_offset_commit, Operation::read, ResourceType::group);
    const auto code = broker::authorize(call, id_right, request.transactional_id);
    return code != ErrorCode::none ? code : broker::authorize(call, group_right, request.group_id);
}

}  // namespace

void txn_offset_commit(CallPtr call, kafka::TxnOffsetCommitRequest request,
                       Reply<kafka::TxnOffsetCommitResponse> reply) {
    using Response = kafka::TxnOffsetCommitResponse;
    constexpr auto topic_right =
        kafka::right(ApiKey::txn_offset_commit, Operation::read, ResourceType::topic);
    const auto& image = *call->local.image;
    if (const auto code = refusal(*call, request); code != ErrorCode::none)
        return reply(groups::refuse(request, code));
    // An older broker could not read the records.
    if (!metadata::transactions_served(*call->local.newest))
        return reply(groups::refuse(request, ErrorCode::unsupported_version));
    auto rejected = remove_rejected<Response>(*call, topic_right, call->version >= 6, request);
    if (request.topics.empty()) return reply(rejected);
    auto& services = call->services;
    const auto coordinator =
        resolve(image, *call->local.newest, {.name = metadata::offsets_topic},
                coordinating_partition(image, metadata::offsets_topic, request.group_id),
                services.settings.id);
    auto done = with_rejected(call, request, std::move(rejected), std::move(reply));
    if (coordinator.error != ErrorCode::none)
        return done(groups::refuse(request, ErrorCode::not_coordinator));
    auto verification = verification_for(*call, request, coordinator.id);
    services.partitions.home(coordinator.id)
        .run([&services, &from = call->local.shard, client = client_of(*call),
              verification = std::move(verification), request = std::move(request),
              done = std::move(done)]() mutable {
            auto then = [&services, &from, client = std::move(client), request = std::move(request),
                         done = std::move(done)](ErrorCode rejected) mutable {
                if (rejected == ErrorCode::none)
                    return services.groups.commit(from, std::move(request), client,
                                                  std::move(done));
                const auto error = groups::answer_for_failed_write(rejected);
                coordination::reply_on(from, std::move(done))(groups::refuse(request, error));
            };
            services.transaction_links.gate().verify(std::move(verification), std::move(then));
        });
}

void offset_delete(CallPtr call, kafka::OffsetDeleteRequest request,
                   Reply<kafka::OffsetDeleteResponse> reply) {
    using Response = kafka::OffsetDeleteResponse;
    constexpr auto group_right =
        kafka::right(ApiKey::offset_delete, Operation::remove, ResourceType::group);
    constexpr auto topic_right =
        kafka::right(ApiKey::offset_delete, Operation::read, ResourceType::topic);
    if (reply_if_denied(*call, group_right, request.group_id, reply)) return;
    Response rejected;
    std::erase_if(request.topics, [&](auto& requested) {
        const auto forbidden = authorize(*call, topic_right, requested.name);
        const bool allowed = forbidden == ErrorCode::none;
        const auto topic = allowed ? call->local.image->topic(requested.name) : nullptr;
        Response::OffsetDeleteResponseTopic out{.name = requested.name, .partitions = {}};
        remove_rejected(topic.get(), allowed ? ErrorCode::unknown_topic_or_partition : forbidden,
                        requested.partitions, out.partitions);
        if (!out.partitions.empty()) rejected.topics.push_back(std::move(out));
        return requested.partitions.empty();
    });
    // Even if no partition is left: an error of the group takes precedence, as in Kafka.
    auto& coordinators = call->services.groups;
    coordinators.delete_offsets(call->local.shard, std::move(request), client_of(*call),
                                [call, rejected = std::move(rejected),
                                 reply = std::move(reply)](Response response) mutable {
                                    if (response.error_code == ErrorCode::none)
                                        std::ranges::move(rejected.topics,
                                                          std::back_inserter(response.topics));
                                    reply(response);
                                });
}

}  // namespace broker::handlers
