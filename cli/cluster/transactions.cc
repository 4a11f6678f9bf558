#include "cli/cluster/transactions.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <tuple>

#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/metadata/internal_topics.h"
#include "common/security/rights/acl.h"

namespace cli {
namespace {

using std::chrono::steady_clock;

/// `partitions` must be sorted.
base::Status describe_producers(KafkaClient& client, int32_t id,
                                const std::vector<TopicPartition>& partitions,
                                OpenTransactions& to) {
    kafka::DescribeProducersRequest request;
    for (const auto& [topic, number] : partitions) {
        if (request.topics.empty() || request.topics.back().name != topic)
            request.topics.push_back({topic, {}});
        request.topics.back().partition_indexes.push_back(number);
    }
    // An unresponsive leader must leave time for the others.
    const auto now = steady_clock::now();
    const Deadline deadline = now + (client.deadline() - now) / 4;
    ASSIGN_OR_RETURN(Connection * leader, client.broker(id, deadline));
    ASSIGN_OR_RETURN(const auto response,
                     leader->call<kafka::DescribeProducersResponse>(request, deadline));
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            const TopicPartition partition{topic.name, p.partition_index};
            if (p.error_code != kafka::ErrorCode::none)
                to.errors[partition] = kafka::name(p.error_code);
            if (p.error_code == kafka::ErrorCode::topic_authorization_failed)
                to.errors[partition] += ": READ on this TOPIC is required";
            for (const auto& producer : p.active_producers)
                if (producer.current_txn_start_offset >= 0)
                    to.found.push_back({partition, producer.producer_id, producer.producer_epoch,
                                        producer.coordinator_epoch,
                                        producer.current_txn_start_offset,
                                        producer.last_timestamp});
        }
    return base::ok();
}

base::Status query_leaders(KafkaClient& client, const std::set<TopicPartition>& partitions,
                           OpenTransactions& to) {
    const auto request_to = [&](int32_t leader, const std::vector<TopicPartition>& led) {
        return describe_producers(client, leader, led, to);
    };
    ASSIGN_OR_RETURN(const auto errors, for_each_leader(client, partitions, request_to));
    to.errors.insert(errors.begin(), errors.end());
    return base::ok();
}

/// The transactions that coordinators track.
struct TrackedTransactions {
    std::vector<DescribedTransaction> transactions;
    bool is_complete = true;  // every coordinator responded
};

/// The leader of each partition of __transaction_state, and its epoch.
using Coordinators = std::map<base::PartitionIndex, std::pair<int32_t, int32_t>>;

base::Result<Coordinators> coordinators_of(KafkaClient& client) {
    Coordinators out;
    const auto topic = client.topic(std::string(metadata::transactions_topic));
    if (absl::IsNotFound(topic.status())) return out;
    RETURN_IF_ERROR(topic.status());
    for (const auto& p : topic->partitions) out[p.partition_index] = {p.leader_id, p.leader_epoch};
    return out;
}

/// ListTransactions omits the ids that the user may not describe, whose transactions would then
/// seem to hang.
base::Status check_all_ids_visible(KafkaClient& client) {
    const kafka::DescribeTransactionsRequest request{
        .transactional_ids = {std::string(rights::kWildcard)}};
    ASSIGN_OR_RETURN(const auto response, client.retry([&] {
        return client.call<kafka::DescribeTransactionsResponse>(request);
    }));
    for (const DescribedTransaction& txn : response.transaction_states)
        if (txn.error_code == kafka::ErrorCode::transactional_id_authorization_failed)
            return check_access(txn.error_code, "can't tell whether a transaction hangs",
                                "DESCRIBE on every TRANSACTIONAL_ID");
    return base::ok();
}

/// Describes the transactions of the producers in `open`. During a leader change of
/// __transaction_state, both the old and the new coordinator may omit one.
base::Result<TrackedTransactions> query_coordinators(KafkaClient& client,
                                                     const std::vector<OpenTransaction>& open) {
    TrackedTransactions out;
    if (open.empty()) return out;
    kafka::ListTransactionsRequest filters;
    for (const OpenTransaction& txn : open) filters.producer_id_filters.push_back(txn.producer_id);
    RETURN_IF_ERROR(retry_during_failover(client, [&]() -> base::Result<bool> {
        out.transactions.clear();
        ASSIGN_OR_RETURN(const auto before, coordinators_of(client));
        ASSIGN_OR_RETURN(const auto listed, list_transactions(client, filters));
        for (const ListedTransaction& txn : listed) {
            auto described = describe_transaction(client, txn.id);
            if (absl::IsNotFound(described.status())) continue;  // deleted meanwhile
            if (!described.ok()) return described.status();
            out.transactions.push_back(*std::move(described));
        }
        ASSIGN_OR_RETURN(const auto after, coordinators_of(client));
        const bool all_led =
            std::ranges::none_of(after, [](const auto& entry) { return entry.second.first < 0; });
        out.is_complete = all_led && before == after;
        return out.is_complete;
    }));
    return out;
}

}  // namespace

base::Result<std::vector<ListedTransaction>> list_transactions(
    KafkaClient& client, const kafka::ListTransactionsRequest& filters) {
    return client.retry([&]() -> base::Result<std::vector<ListedTransaction>> {
        ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
        std::vector<ListedTransaction> out;
        for (const auto& broker : metadata.brokers) {
            ASSIGN_OR_RETURN(const auto response, client.call<kafka::ListTransactionsResponse>(
                                                      client.broker(broker.node_id), filters));
            RETURN_IF_ERROR(check_error(
                response.error_code,
                "can't list the transactions of broker " + std::to_string(broker.node_id)));
            if (!response.unknown_state_filters.empty())
                return base::invalid("there is no state '" +
                                     response.unknown_state_filters.front() + "'");
            for (const auto& txn : response.transaction_states)
                out.push_back(
                    {txn.transactional_id, txn.transaction_state, txn.producer_id, broker.node_id});
        }
        std::ranges::sort(out, {}, &ListedTransaction::id);
        return out;
    });
}

bool is_prepared(const DescribedTransaction& txn) {
    return txn.transaction_state.starts_with("Prepare");
}

bool is_open(const DescribedTransaction& txn) {
    return txn.transaction_state == "Ongoing" || is_prepared(txn);
}

base::Result<DescribedTransaction> describe_transaction(KafkaClient& client,
                                                        const std::string& id) {
    return client.retry([&]() -> base::Result<DescribedTransaction> {
        const auto coordinator = client.coordinator(id, Coordinated::transactional_id);
        const kafka::DescribeTransactionsRequest request{.transactional_ids = {id}};
        ASSIGN_OR_RETURN(auto response,
                         client.call<kafka::DescribeTransactionsResponse>(coordinator, request));
        if (response.transaction_states.size() != 1)
            return base::internal("the coordinator did not answer for '" + id + "'");
        DescribedTransaction& found = response.transaction_states.front();
        if (found.error_code == kafka::ErrorCode::transactional_id_not_found)
            return base::not_found("there is no transactional id '" + id +
                                   "'\nTo see all: moldau transaction list");
        RETURN_IF_ERROR(check_access(found.error_code, "transactional id '" + id + "'",
                                     "DESCRIBE on this TRANSACTIONAL_ID"));
        return std::move(found);
    });
}

base::Status fence_producer(KafkaClient& client, const DescribedTransaction& open) {
    const std::string& id = open.transactional_id;
    kafka::InitProducerIdRequest request;
    request.transactional_id = id;
    request.transaction_timeout_ms = open.transaction_timeout_ms;
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::InitProducerIdResponse>(
                         client.coordinator(id, Coordinated::transactional_id), request));
    return check_access(response.error_code, "can't abort the transaction of '" + id + "'",
                        "WRITE on this TRANSACTIONAL_ID");
}

std::set<TopicPartition> partitions_of(const DescribedTransaction& txn) {
    std::set<TopicPartition> out;
    for (const auto& topic : txn.topics)
        for (const base::PartitionIndex p : topic.partitions) out.insert({topic.topic, p});
    return out;
}

base::Result<OpenTransactions> open_transactions(KafkaClient& client,
                                                 const std::set<TopicPartition>& partitions) {
    OpenTransactions out;
    if (partitions.empty()) return out;
    std::set<TopicPartition> pending = partitions;
    RETURN_IF_ERROR(retry_during_failover(client, [&]() -> base::Result<bool> {
        for (const TopicPartition& partition : pending) out.errors.erase(partition);
        RETURN_IF_ERROR(query_leaders(client, pending, out));
        pending.clear();
        for (const auto& [partition, reason] : out.errors)
            if (reason != was_deleted) pending.insert(partition);
        return pending.empty();
    }));
    std::ranges::sort(out.found, {}, [](const OpenTransaction& txn) {
        return std::tuple(txn.partition, txn.start);
    });
    return out;
}

std::vector<PartitionTxnState> partition_states(const DescribedTransaction& txn,
                                                const OpenTransactions& open) {
    std::vector<PartitionTxnState> out;
    for (const TopicPartition& partition : partitions_of(txn)) {
        PartitionTxnState& state = out.emplace_back();
        state.partition = partition;
        const auto found = std::ranges::find_if(open.found, [&](const OpenTransaction& candidate) {
            return candidate.partition == partition && candidate.producer_id == txn.producer_id;
        });
        if (found != open.found.end()) state.open = *found;
        if (const auto reason = open.errors.find(partition); reason != open.errors.end())
            state.error = reason->second;
    }
    return out;
}

std::string unmarked_text(const std::vector<PartitionTxnState>& partitions) {
    std::string out;
    for (const PartitionTxnState& state : partitions) {
        // A coordinator skips deleted partitions.
        if (state.error == was_deleted || (!state.open && state.error.empty())) continue;
        out += (out.empty() ? "" : ", ") + partition_text(state.partition);
        if (!state.error.empty()) out += " (" + state.error + ")";
    }
    return out;
}

std::vector<OpenTransaction> hanging(const std::vector<OpenTransaction>& open,
                                     const std::vector<DescribedTransaction>& coordinated) {
    std::set<std::pair<int64_t, TopicPartition>> tracked;
    for (const DescribedTransaction& txn : coordinated)
        if (is_open(txn))
            for (const TopicPartition& partition : partitions_of(txn))
                tracked.insert({txn.producer_id, partition});
    std::vector<OpenTransaction> out;
    std::ranges::copy_if(open, std::back_inserter(out), [&](const OpenTransaction& txn) {
        return !tracked.contains({txn.producer_id, txn.partition});
    });
    return out;
}

std::vector<OpenTransaction> idle_for(int64_t ms, base::TimestampMs now,
                                      std::vector<OpenTransaction> open) {
    std::erase_if(open, [&](const OpenTransaction& txn) {
        return txn.last_write <= now && now - txn.last_write < ms;
    });
    return open;
}

base::Result<HangingTransactions> find_hanging(KafkaClient& client,
                                               const std::set<TopicPartition>& partitions) {
    ASSIGN_OR_RETURN(auto open, open_transactions(client, partitions));
    ASSIGN_OR_RETURN(const auto tracked, query_coordinators(client, open.found));
    const auto suspected = hanging(open.found, tracked.transactions);
    if (!suspected.empty()) RETURN_IF_ERROR(check_all_ids_visible(client));
    // Some may have ended before their coordinators were queried.
    std::set<TopicPartition> suspect_partitions;
    for (const OpenTransaction& txn : suspected) suspect_partitions.insert(txn.partition);
    ASSIGN_OR_RETURN(auto still_open, open_transactions(client, suspect_partitions));
    HangingTransactions out;
    std::ranges::copy_if(
        still_open.found, std::back_inserter(tracked.is_complete ? out.found : out.in_doubt),
        [&](const OpenTransaction& now) {
            return std::ranges::any_of(suspected, [&](const OpenTransaction& before) {
                return now.partition == before.partition && now.producer_id == before.producer_id &&
                       now.start == before.start;
            });
        });
    out.errors = std::move(open.errors);
    out.errors.merge(still_open.errors);
    std::erase_if(out.errors, [](const auto& entry) { return entry.second == was_deleted; });
    return out;
}

}  // namespace cli
