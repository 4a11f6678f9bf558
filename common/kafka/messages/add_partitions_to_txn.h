#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

struct AddPartitionsToTxnTopic {
    std::string name;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("partitions", m.partitions);
    }
    bool operator==(const AddPartitionsToTxnTopic&) const = default;
};

/// Adds the partitions that a transaction is about to write to. Clients send versions 0 to 3.
/// Partition leaders send later versions, which batch many transactions (KIP-890).
struct AddPartitionsToTxnRequest {
    static constexpr Api api = api_of(ApiKey::add_partitions_to_txn);

    struct Transaction {
        std::string transactional_id;
        int64_t producer_id = 0;
        int16_t producer_epoch = 0;
        bool verify_only = false;  // only check that the partitions are in the transaction
        std::vector<AddPartitionsToTxnTopic> topics;

        static void fields(auto& m, auto& f) {
            f("transactional_id", m.transactional_id);
            f("producer_id", m.producer_id);
            f("producer_epoch", m.producer_epoch);
            f("verify_only", m.verify_only);
            f("topics", m.topics);
        }
        bool operator==(const Transaction&) const = default;
    };

    std::vector<Transaction> transactions;
    std::string v3_and_below_transactional_id;
    int64_t v3_and_below_producer_id = 0;
    int16_t v3_and_below_producer_epoch = 0;
    std::vector<AddPartitionsToTxnTopic> v3_and_below_topics;

    static void fields(auto& m, auto& f) {
        f("transactions", m.transactions, since(4));
        f("v3_and_below_transactional_id", m.v3_and_below_transactional_id, until(3));
        f("v3_and_below_producer_id", m.v3_and_below_producer_id, until(3));
        f("v3_and_below_producer_epoch", m.v3_and_below_producer_epoch, until(3));
        f("v3_and_below_topics", m.v3_and_below_topics, until(3));
    }
    bool operator==(const AddPartitionsToTxnRequest&) const = default;
};

struct AddPartitionsToTxnResponse {
    static constexpr Api api = api_of(ApiKey::add_partitions_to_txn);

    struct PartitionResult {
        int32_t partition_index = 0;
        ErrorCode partition_error_code = ErrorCode::none;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("partition_error_code", m.partition_error_code);
        }
        bool operator==(const PartitionResult&) const = default;
    };

    struct TopicResult {
        std::string name;
        std::vector<PartitionResult> results_by_partition;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("results_by_partition", m.results_by_partition);
        }
        bool operator==(const TopicResult&) const = default;
    };

    struct TransactionResult {
        std::string transactional_id;
        std::vector<TopicResult> topic_results;

        static void fields(auto& m, auto& f) {
            f("transactional_id", m.transactional_id);
            f("topic_results", m.topic_results);
        }
        bool operator==(const TransactionResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::vector<TransactionResult> results_by_transaction;
    std::vector<TopicResult> results_by_topic_v3_and_below;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code, since(4));
        f("results_by_transaction", m.results_by_transaction, since(4));
        f("results_by_topic_v3_and_below", m.results_by_topic_v3_and_below, until(3));
    }
    bool operator==(const AddPartitionsToTxnResponse&) const = default;
};

}  // namespace kafka
