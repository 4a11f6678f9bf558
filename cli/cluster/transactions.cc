#include "cli/cluster/transactions.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <thread>
#include <tuple>

#include "kafka/messages/describe_producers.h"

namespace cli {
namespace {

using std::chrono::steady_clock;

/// `partitions`: in their order.
base::Status ask_leader(KafkaClient& client, int32_t id,
                        const std::vector<TopicPartition>& partitions, OpenTransactions& to) {
    kafka::DescribeProducersRequest request;
    for (const auto& [topic, number] : partitions) {
        if (request.topics.empty() || request.topics.back().name != topic)
            request.topics.push_back({topic, {}});
        request.topics.back().partition_indexes.push_back(number);
    }
    // One that is silent leaves time for the others.
    const auto now = steady_clock::now();
    const Deadline soon = now + (client.deadline() - now) / 4;
    ASSIGN_OR_RETURN(Connection * leader, client.broker(id, soon));
    ASSIGN_OR_RETURN(const auto answer,
                     leader->call<kafka::DescribeProducersResponse>(request, soon));
    for (const auto& topic : answer.topics)
        for (const auto& p : topic.partitions) {
            const TopicPartition partition{topic.name, p.partition_index};
            if (p.error_code != kafka::ErrorCode::none)
                to.untold[partition] = kafka::name(p.error_code);
            for (const auto& producer : p.active_producers)
                if (producer.current_txn_start_offset >= 0)
                    to.found.push_back({partition, producer.producer_id, producer.producer_epoch,
                                        producer.coordinator_epoch,
                                        producer.current_txn_start_offset,
                                        producer.last_timestamp});
        }
    return base::ok();
}

base::Status ask_leaders(KafkaClient& client, const std::set<TopicPartition>& partitions,
                         OpenTransactions& to) {
    const auto request_to = [&](int32_t leader, const std::vector<TopicPartition>& led) {
        return ask_leader(client, leader, led, to);
    };
    ASSIGN_OR_RETURN(const auto errors, for_each_leader(client, partitions, request_to));
    to.untold.insert(errors.begin(), errors.end());
    return base::ok();
}

/// What coordinators have under way.
struct UnderWay {
    std::vector<DescribedTransaction> transactions;
    bool all = true;  // each coordinator has told
};

/// The leader of each partition of __transaction_state, and its epoch.
using Coordinators = std::map<base::PartitionIndex, std::pair<int32_t, int32_t>>;

base::Result<Coordinators> coordinators_of(KafkaClient& client) {
    Coordinators out;
    const auto topic = client.topic("__transaction_state");
    if (absl::IsNotFound(topic.status())) return out;
    RETURN_IF_ERROR(topic.status());
    for (const auto& p : topic->partitions) out[p.partition_index] = {p.leader_id, p.leader_epoch};
    return out;
}

/// Of these producers. While a partition changes its leader, both may say that they don't have it.
base::Result<UnderWay> ask_coordinators(KafkaClient& client,
                                        const std::vector<OpenTransaction>& open) {
    UnderWay out;
    if (open.empty()) return out;
    kafka::ListTransactionsRequest of_producers;
    for (const OpenTransaction& one : open)
        of_producers.producer_id_filters.push_back(one.producer_id);
    RETURN_IF_ERROR(retry_during_failover(client, [&]() -> base::Result<bool> {
        out.transactions.clear();
        ASSIGN_OR_RETURN(const auto before, coordinators_of(client));
        ASSIGN_OR_RETURN(const auto listed, list_transactions(client, of_producers));
        for (const ListedTransaction& one : listed) {
            auto described = describe_transaction(client, one.id);
            if (absl::IsNotFound(described.status())) continue;  // meanwhile
            if (!described.ok()) return described.status();
            out.transactions.push_back(*std::move(described));
        }
        ASSIGN_OR_RETURN(const auto after, coordinators_of(client));
        const bool all_led =
            std::ranges::none_of(after, [](const auto& one) { return one.second.first < 0; });
        out.all = all_led && before == after;
        return out.all;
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
            ASSIGN_OR_RETURN(Connection * connection, client.broker(broker.node_id));
            ASSIGN_OR_RETURN(const auto answer, connection->call<kafka::ListTransactionsResponse>(
                                                    filters, client.deadline()));
            if (answer.error_code != kafka::ErrorCode::none)
                return failure(
                    answer.error_code, std::nullopt,
                    "can't list the transactions of broker " + std::to_string(broker.node_id));
            if (!answer.unknown_state_filters.empty())
                return base::invalid("there is no state '" + answer.unknown_state_filters.front() +
                                     "'");
            for (const auto& one : answer.transaction_states)
                out.push_back(
                    {one.transactional_id, one.transaction_state, one.producer_id, broker.node_id});
        }
        std::ranges::sort(out, {}, &ListedTransaction::id);
        return out;
    });
}

bool is_prepared(const DescribedTransaction& one) {
    return one.transaction_state.starts_with("Prepare");
}

bool is_open(const DescribedTransaction& one) {
    return one.transaction_state == "Ongoing" || is_prepared(one);
}

base::Result<DescribedTransaction> describe_transaction(KafkaClient& client,
                                                        const std::string& id) {
    return client.retry([&]() -> base::Result<DescribedTransaction> {
        ASSIGN_OR_RETURN(Connection * coordinator,
                         client.coordinator(id, Coordinated::transactional_id));
        const kafka::DescribeTransactionsRequest request{.transactional_ids = {id}};
        ASSIGN_OR_RETURN(auto answer, coordinator->call<kafka::DescribeTransactionsResponse>(
                                          request, client.deadline()));
        if (answer.transaction_states.size() != 1)
            return base::internal("the coordinator did not answer for '" + id + "'");
        DescribedTransaction& found = answer.transaction_states.front();
        if (found.error_code == kafka::ErrorCode::transactional_id_not_found)
            return base::not_found("there is no transactional id '" + id +
                                   "'\nTo see all: moldau transaction list");
        if (found.error_code != kafka::ErrorCode::none)
            return failure(found.error_code, std::nullopt, "transactional id '" + id + "'");
        return std::move(found);
    });
}

std::set<TopicPartition> partitions_of(const DescribedTransaction& one) {
    std::set<TopicPartition> out;
    for (const auto& topic : one.topics)
        for (const base::PartitionIndex p : topic.partitions) out.insert({topic.topic, p});
    return out;
}

base::Result<OpenTransactions> open_transactions(KafkaClient& client,
                                                 const std::set<TopicPartition>& partitions) {
    OpenTransactions out;
    if (partitions.empty()) return out;
    std::set<TopicPartition> left = partitions;
    RETURN_IF_ERROR(retry_during_failover(client, [&]() -> base::Result<bool> {
        for (const TopicPartition& one : left) out.untold.erase(one);
        RETURN_IF_ERROR(ask_leaders(client, left, out));
        left.clear();
        for (const auto& [partition, why] : out.untold)
            if (why != was_deleted) left.insert(partition);
        return left.empty();
    }));
    std::ranges::sort(out.found, {}, [](const OpenTransaction& one) {
        return std::tuple(one.partition, one.start);
    });
    return out;
}

std::vector<InPartition> in_partitions(const DescribedTransaction& one,
                                       const OpenTransactions& open) {
    std::vector<InPartition> out;
    for (const TopicPartition& partition : partitions_of(one)) {
        InPartition& here = out.emplace_back();
        here.partition = partition;
        const auto found = std::ranges::find_if(open.found, [&](const OpenTransaction& there) {
            return there.partition == partition && there.producer_id == one.producer_id;
        });
        if (found != open.found.end()) here.open = *found;
        if (const auto why = open.untold.find(partition); why != open.untold.end())
            here.untold = why->second;
    }
    return out;
}

std::string unmarked_text(const std::vector<InPartition>& partitions) {
    std::string out;
    for (const InPartition& one : partitions) {
        // A coordinator passes over partitions that were deleted.
        if (one.untold == was_deleted || (!one.open && one.untold.empty())) continue;
        out += (out.empty() ? "" : ", ") + partition_text(one.partition);
        if (!one.untold.empty()) out += " (" + one.untold + ")";
    }
    return out;
}

std::vector<OpenTransaction> hanging(const std::vector<OpenTransaction>& open,
                                     const std::vector<DescribedTransaction>& coordinated) {
    std::set<std::pair<int64_t, TopicPartition>> under_way;
    for (const DescribedTransaction& one : coordinated)
        if (is_open(one))
            for (const TopicPartition& partition : partitions_of(one))
                under_way.insert({one.producer_id, partition});
    std::vector<OpenTransaction> out;
    std::ranges::copy_if(open, std::back_inserter(out), [&](const OpenTransaction& one) {
        return !under_way.contains({one.producer_id, one.partition});
    });
    return out;
}

std::vector<OpenTransaction> idle_for(int64_t ms, base::TimestampMs now,
                                      std::vector<OpenTransaction> open) {
    std::erase_if(open, [&](const OpenTransaction& one) {
        return one.last_write <= now && now - one.last_write < ms;
    });
    return open;
}

base::Result<Hanging> find_hanging(KafkaClient& client,
                                   const std::set<TopicPartition>& partitions) {
    ASSIGN_OR_RETURN(auto open, open_transactions(client, partitions));
    ASSIGN_OR_RETURN(const auto under_way, ask_coordinators(client, open.found));
    const auto suspected = hanging(open.found, under_way.transactions);
    // Some may have ended before their coordinators were asked.
    std::set<TopicPartition> where;
    for (const OpenTransaction& one : suspected) where.insert(one.partition);
    ASSIGN_OR_RETURN(auto still_open, open_transactions(client, where));
    Hanging out;
    std::ranges::copy_if(
        still_open.found, std::back_inserter(under_way.all ? out.found : out.in_doubt),
        [&](const OpenTransaction& now) {
            return std::ranges::any_of(suspected, [&](const OpenTransaction& before) {
                return now.partition == before.partition && now.producer_id == before.producer_id &&
                       now.start == before.start;
            });
        });
    out.untold = std::move(open.untold);
    out.untold.merge(still_open.untold);
    std::erase_if(out.untold, [](const auto& one) { return one.second == was_deleted; });
    return out;
}

}  // namespace cli
