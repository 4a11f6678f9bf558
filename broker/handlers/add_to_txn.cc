// AddPartitionsToTxn and AddOffsetsToTxn, which register partitions with a transaction.
#include <map>
#include <memory>

#include "broker/handlers/auto_create_topics.h"
#include "broker/handlers/denials.h"
#include "broker/handlers/fencing.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/resolve.h"
#include "common/kafka/messages/add_offsets_to_txn.h"
#include "common/kafka/messages/add_partitions_to_txn.h"
#include "common/metadata/internal_topics.h"
#include "services/transactions/coordinators.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;
using TransactionPartition = transactions::Partition;
using AddRequest = kafka::AddPartitionsToTxnRequest;
using AddResponse = kafka::AddPartitionsToTxnResponse;
using TopicsToAdd = std::vector<kafka::AddPartitionsToTxnTopic>;
using AddResults = std::vector<AddResponse::TopicResult>;

constexpr kafka::Version fencing_version = 2;       // of both APIs
constexpr kafka::Version first_leader_version = 4;  // sent by leaders on behalf of a produce
constexpr kafka::Version abortable_version = 5;     // TRANSACTION_ABORTABLE

/// Builds the results from `error_of(Partition)`, in the order of the request.
template <class ErrorOf>
AddResults results_of(const TopicsToAdd& topics, ErrorOf error_of) {
    AddResults out;
    for (const auto& topic : topics) {
        auto& row = out.emplace_back(AddResponse::TopicResult{topic.name, {}});
        for (const int32_t index : topic.partitions)
            row.results_by_partition.push_back(
                {index, error_of(TransactionPartition{topic.name, index})});
    }
    return out;
}

/// The authorization result by topic name. Empty for leaders, which have authorized their client.
std::map<std::string, ErrorCode> authorize_topics(const Call& call, const TopicsToAdd& topics) {
    constexpr auto to_write =
        kafka::right(ApiKey::add_partitions_to_txn, Operation::write, ResourceType::topic);
    std::map<std::string, ErrorCode> out;
    if (call.version >= first_leader_version) return out;
    for (const auto& topic : topics)
        out[topic.name] = !metadata::topic_policy(*call.local.image, topic.name).clients_may_write()
                              ? ErrorCode::topic_authorization_failed
                              : authorize(call, to_write, topic.name);
    return out;
}

/// Why the partition can't be added. Other shards may have newer metadata, which is harmless:
/// clients retry.
ErrorCode partition_error(const Call& call, const std::map<std::string, ErrorCode>& denials,
                          const TransactionPartition& p) {
    const auto denial = denials.find(p.topic);
    if (denial != denials.end() && denial->second != ErrorCode::none) return denial->second;
    const auto topic = call.local.newest->topic(p.topic);
    return topic && topic->partition(p.index) != nullptr ? ErrorCode::none
                                                         : ErrorCode::unknown_topic_or_partition;
}

/// Adds all partitions or none. With verify_only, only checks whether each is in the transaction.
void add_partitions(const CallPtr& call, AddRequest::Transaction transaction,
                    base::Function<void(AddResults)> done) {
    transactions::AddPartitions add{
        .transactional_id = std::move(transaction.transactional_id),
        .producer = {transaction.producer_id, transaction.producer_epoch}};
    const auto denials = authorize_topics(*call, transaction.topics);
    bool any_failed = false;
    for (const auto& topic : transaction.topics)
        for (const int32_t index : topic.partitions) {
            const TransactionPartition p{topic.name, index};
            any_failed = any_failed || partition_error(*call, denials, p) != ErrorCode::none;
            add.partitions.insert(p);
        }
    if (any_failed)
        return done(results_of(transaction.topics, [&](const TransactionPartition& p) {
            const auto error = partition_error(*call, denials, p);
            return error == ErrorCode::none ? ErrorCode::operation_not_attempted : error;
        }));
    auto& coordinators = call->services.transactions;
    auto& shard = call->local.shard;
    if (!transaction.verify_only) {
        add.client_version = call->version >= first_leader_version ? int16_t{2} : int16_t{0};
        return coordinators.add(
            shard, std::move(add),
            [call, topics = std::move(transaction.topics),
             done = std::move(done)](const transactions::Response& result) mutable {
                const auto error = fencing_error_for(result.error, call->version, fencing_version);
                done(results_of(topics, [error](const TransactionPartition&) { return error; }));
            });
    }
    const auto partitions = add.partitions;
    coordinators.verify(shard, std::move(add),
                        [call, partitions, topics = std::move(transaction.topics),
                         done = std::move(done)](const std::vector<ErrorCode>& errors) mutable {
                            std::map<TransactionPartition, ErrorCode> found;
                            for (const auto& p : partitions)
                                found.emplace(p, errors.at(found.size()));
                            done(results_of(topics, [&](const TransactionPartition& p) {
                                const auto error = found.at(p);
                                return error == ErrorCode::transaction_abortable &&
                                               call->version < abortable_version
                                           ? ErrorCode::invalid_txn_state
                                           : error;
                            }));
                        });
}

}  // namespace

void add_partitions_to_txn(CallPtr call, AddRequest request, Reply<AddResponse> reply) {
    constexpr auto to_write = kafka::right(ApiKey::add_partitions_to_txn, Operation::write,
                                           ResourceType::transactional_id);
    constexpr auto to_lead = kafka::right(ApiKey::add_partitions_to_txn, Operation::cluster_action,
                                          ResourceType::cluster);
    if (call->version < first_leader_version) {
        const auto code = authorize(*call, to_write, request.v3_and_below_transactional_id);
        if (code != ErrorCode::none) {
            AddResponse response;
            response.results_by_topic_v3_and_below = results_of(
                request.v3_and_below_topics, [code](const TransactionPartition&) { return code; });
            return reply(response);
        }
        return add_partitions(call,
                              {.transactional_id = std::move(request.v3_and_below_transactional_id),
                               .producer_id = request.v3_and_below_producer_id,
                               .producer_epoch = request.v3_and_below_producer_epoch,
                               .topics = std::move(request.v3_and_below_topics)},
                              [call, reply = std::move(reply)](AddResults results) mutable {
                                  AddResponse response;
                                  response.results_by_topic_v3_and_below = std::move(results);
                                  reply(response);
                              });
    }
    if (reply_if_denied(*call, to_lead, rights::kClusterName, reply)) return;
    struct State {
        CallPtr call;
        Reply<AddResponse> reply;
        AddResponse response = {};
        size_t pending = 0;
    };
    auto state = std::make_shared<State>(State{call, std::move(reply)});
    state->pending = request.transactions.size();
    if (state->pending == 0) return state->reply(state->response);
    for (const auto& transaction : request.transactions)
        state->response.results_by_transaction.push_back({transaction.transactional_id, {}});
    for (size_t i = 0; i < request.transactions.size(); ++i)
        add_partitions(call, std::move(request.transactions[i]), [state, i](AddResults results) {
            state->response.results_by_transaction[i].topic_results = std::move(results);
            if (--state->pending == 0) state->reply(state->response);
        });
}

void add_offsets_to_txn(CallPtr call, kafka::AddOffsetsToTxnRequest request,
                        Reply<kafka::AddOffsetsToTxnResponse> reply) {
    constexpr auto to_write =
        kafka::right(ApiKey::add_offsets_to_txn, Operation::write, ResourceType::transactional_id);
    constexpr auto to_read =
        kafka::right(ApiKey::add_offsets_to_txn, Operation::read, ResourceType::group);
    if (reply_if_denied(*call, to_write, request.transactional_id, reply) ||
        reply_if_denied(*call, to_read, request.group_id, reply))
        return;
    auto add_partition = [call, request = std::move(request), reply = std::move(reply)]() mutable {
        const auto index =
            coordinating_partition(*call->local.image, metadata::offsets_topic, request.group_id);
        if (index < 0) return reply({.error_code = ErrorCode::coordinator_not_available});
        transactions::AddPartitions add{
            .transactional_id = std::move(request.transactional_id),
            .producer = {request.producer_id, request.producer_epoch},
            .partitions = {{std::string(metadata::offsets_topic), index}}};
        auto& coordinators = call->services.transactions;
        coordinators.add(call->local.shard, std::move(add),
                         [call, reply = std::move(reply)](const transactions::Response& a) mutable {
                             kafka::AddOffsetsToTxnResponse response;
                             response.error_code =
                                 fencing_error_for(a.error, call->version, fencing_version);
                             reply(response);
                         });
    };
    // The offsets topic is missing if no group has looked up its coordinator yet.
    if (call->local.image->topic(metadata::offsets_topic)) return add_partition();
    auto_create_topics(
        call, {std::string(metadata::offsets_topic)},
        [add_partition = std::move(add_partition)](const auto&) mutable { add_partition(); });
}

}  // namespace broker::handlers
