// AddPartitionsToTxn and AddOffsetsToTxn, which register partitions with a transaction.
#include <map>
#include <memory>

#include "broker/handlers/auto_create_topics.h"
#include "broker/handlers/denials.h"
#include "broker/handlers/fencing.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/resolve.h"
#include "kafka/messages/add_offsets_to_txn.h"
#include "kafka/messages/add_partitions_to_txn.h"
#include "transactions/coordinators.h"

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

constexpr kafka::Version with_fencing = 2;    // of both APIs
constexpr kafka::Version of_leaders = 4;      // sent by leaders on behalf of a produce
constexpr kafka::Version with_abortable = 5;  // TRANSACTION_ABORTABLE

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
std::map<std::string, ErrorCode> refusals(const Call& call, const TopicsToAdd& topics) {
    constexpr auto to_write =
        kafka::right(ApiKey::add_partitions_to_txn, Operation::write, ResourceType::topic);
    std::map<std::string, ErrorCode> out;
    if (call.version >= of_leaders) return out;
    for (const auto& topic : topics)
        out[topic.name] = internal_topic(topic.name) ? ErrorCode::topic_authorization_failed
                                                     : authorize(call, to_write, topic.name);
    return out;
}

/// Why the partition can't be added. Other shards may have newer metadata, which is harmless:
/// clients retry.
ErrorCode why_not(const Call& call, const std::map<std::string, ErrorCode>& refused,
                  const TransactionPartition& p) {
    const auto forbidden = refused.find(p.topic);
    if (forbidden != refused.end() && forbidden->second != ErrorCode::none)
        return forbidden->second;
    const auto topic = call.local.newest->topic(p.topic);
    return topic && topic->partition(p.index) != nullptr ? ErrorCode::none
                                                         : ErrorCode::unknown_topic_or_partition;
}

/// Adds all partitions or none. With verify_only, only checks whether each is in the transaction.
void add_partitions(const CallPtr& call, AddRequest::Transaction asked,
                    base::Function<void(AddResults)> done) {
    transactions::AddPartitions add{.transactional_id = std::move(asked.transactional_id),
                                    .producer = {asked.producer_id, asked.producer_epoch}};
    const auto refused = refusals(*call, asked.topics);
    bool any_refused = false;
    for (const auto& topic : asked.topics)
        for (const int32_t index : topic.partitions) {
            const TransactionPartition p{topic.name, index};
            any_refused = any_refused || why_not(*call, refused, p) != ErrorCode::none;
            add.partitions.insert(p);
        }
    if (any_refused)
        return done(results_of(asked.topics, [&](const TransactionPartition& p) {
            const auto error = why_not(*call, refused, p);
            return error == ErrorCode::none ? ErrorCode::operation_not_attempted : error;
        }));
    auto& coordinators = call->services.transactions;
    auto& shard = call->local.shard;
    if (!asked.verify_only) {
        add.client_version = call->version >= of_leaders ? int16_t{2} : int16_t{0};
        return coordinators.add(
            shard, std::move(add),
            [call, topics = std::move(asked.topics),
             done = std::move(done)](const transactions::Response& answer) mutable {
                const auto error = told(answer.error, call->version, with_fencing);
                done(results_of(topics, [error](const TransactionPartition&) { return error; }));
            });
    }
    const auto partitions = add.partitions;
    coordinators.verify(shard, std::move(add),
                        [call, partitions, topics = std::move(asked.topics),
                         done = std::move(done)](const std::vector<ErrorCode>& errors) mutable {
                            std::map<TransactionPartition, ErrorCode> found;
                            for (const auto& p : partitions)
                                found.emplace(p, errors.at(found.size()));
                            done(results_of(topics, [&](const TransactionPartition& p) {
                                const auto error = found.at(p);
                                return error == ErrorCode::transaction_abortable &&
                                               call->version < with_abortable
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
    if (call->version < of_leaders) {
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
    if (turned_away(*call, to_lead, rights::kClusterName, reply)) return;
    struct State {
        CallPtr call;
        Reply<AddResponse> reply;
        AddResponse response = {};
        size_t left = 0;
    };
    auto state = std::make_shared<State>(State{call, std::move(reply)});
    state->left = request.transactions.size();
    if (state->left == 0) return state->reply(state->response);
    for (const auto& asked : request.transactions)
        state->response.results_by_transaction.push_back({asked.transactional_id, {}});
    for (size_t i = 0; i < request.transactions.size(); ++i)
        add_partitions(call, std::move(request.transactions[i]), [state, i](AddResults results) {
            state->response.results_by_transaction[i].topic_results = std::move(results);
            if (--state->left == 0) state->reply(state->response);
        });
}

void add_offsets_to_txn(CallPtr call, kafka::AddOffsetsToTxnRequest request,
                        Reply<kafka::AddOffsetsToTxnResponse> reply) {
    constexpr auto to_write =
        kafka::right(ApiKey::add_offsets_to_txn, Operation::write, ResourceType::transactional_id);
    constexpr auto to_read =
        kafka::right(ApiKey::add_offsets_to_txn, Operation::read, ResourceType::group);
    if (turned_away(*call, to_write, request.transactional_id, reply) ||
        turned_away(*call, to_read, request.group_id, reply))
        return;
    auto go_on = [call, request = std::move(request), reply = std::move(reply)]() mutable {
        const auto index =
            coordinating_partition(*call->local.image, offsets_topic, request.group_id);
        if (index < 0) return reply({.error_code = ErrorCode::coordinator_not_available});
        transactions::AddPartitions add{.transactional_id = std::move(request.transactional_id),
                                        .producer = {request.producer_id, request.producer_epoch},
                                        .partitions = {{std::string(offsets_topic), index}}};
        auto& coordinators = call->services.transactions;
        coordinators.add(call->local.shard, std::move(add),
                         [call, reply = std::move(reply)](const transactions::Response& a) mutable {
                             kafka::AddOffsetsToTxnResponse response;
                             response.error_code = told(a.error, call->version, with_fencing);
                             reply(response);
                         });
    };
    // The offsets topic is missing if no group has looked up its coordinator yet.
    if (call->local.image->topic(offsets_topic)) return go_on();
    auto_create_topics(call, {std::string(offsets_topic)},
                       [go_on = std::move(go_on)](const auto&) mutable { go_on(); });
}

}  // namespace broker::handlers
