#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Ends transactions in the partitions that they wrote to. Sent by coordinators, and by tools that
/// abort a hanging transaction.
struct WriteTxnMarkersRequest {
    static constexpr Api api = api_of(ApiKey::write_txn_markers);

    struct WritableTxnMarker {
        int64_t producer_id = 0;
        int16_t producer_epoch = 0;
        bool transaction_result = false;  // committed; else aborted
        std::vector<TopicPartitionIndexes> topics;
        int32_t coordinator_epoch = 0;
        int8_t transaction_version = 0;  // selects how the producer epoch is validated

        static void fields(auto& m, auto& f) {
            f("producer_id", m.producer_id);
            f("producer_epoch", m.producer_epoch);
            f("transaction_result", m.transaction_result);
            f("topics", m.topics);
            f("coordinator_epoch", m.coordinator_epoch);
            f("transaction_version", m.transaction_version, since(2));
        }
        bool operator==(const WritableTxnMarker&) const = default;
    };

    std::vector<WritableTxnMarker> markers;

    static void fields(auto& m, auto& f) { f("markers", m.markers); }
    bool operator==(const WriteTxnMarkersRequest&) const = default;
};

struct WriteTxnMarkersResponse {
    static constexpr Api api = api_of(ApiKey::write_txn_markers);

    struct WritableTxnMarkerResult {
        struct WritableTxnMarkerTopicResult {
            std::string name;
            std::vector<PartitionError> partitions;

            static void fields(auto& m, auto& f) {
                f("name", m.name);
                f("partitions", m.partitions);
            }
            bool operator==(const WritableTxnMarkerTopicResult&) const = default;
        };

        int64_t producer_id = 0;
        std::vector<WritableTxnMarkerTopicResult> topics;

        static void fields(auto& m, auto& f) {
            f("producer_id", m.producer_id);
            f("topics", m.topics);
        }
        bool operator==(const WritableTxnMarkerResult&) const = default;
    };

    std::vector<WritableTxnMarkerResult> markers;

    static void fields(auto& m, auto& f) { f("markers", m.markers); }
    bool operator==(const WriteTxnMarkersResponse&) const = default;
};

}  // namespace kafka
