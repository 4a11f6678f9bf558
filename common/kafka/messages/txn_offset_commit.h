#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Commits a group's offsets as part of a transaction. From version 5 on it also adds the group to
/// the transaction (KIP-890).
struct TxnOffsetCommitRequest {
    static constexpr Api api = api_of(ApiKey::txn_offset_commit);

    struct TxnOffsetCommitRequestPartition {
        int32_t partition_index = 0;
        int64_t committed_offset = 0;
        int32_t committed_leader_epoch = -1;                 // -1: not known
        std::optional<std::string> committed_metadata = "";  // application-defined

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("committed_offset", m.committed_offset);
            f("committed_leader_epoch", m.committed_leader_epoch, since(2));
            f("committed_metadata", m.committed_metadata);
        }
        bool operator==(const TxnOffsetCommitRequestPartition&) const = default;
    };

    struct TxnOffsetCommitRequestTopic {
        std::string name;
        base::Uuid topic_id;
        std::vector<TxnOffsetCommitRequestPartition> partitions;

        static void fields(auto& m, auto& f) {
            f("name", m.name, until(5));
            f("topic_id", m.topic_id, since(6));
            f("partitions", m.partitions);
        }
        bool operator==(const TxnOffsetCommitRequestTopic&) const = default;
    };

    std::string transactional_id;
    std::string group_id;
    int64_t producer_id = 0;
    int16_t producer_epoch = 0;
    int32_t generation_id_or_member_epoch = -1;  // -1: not a member of the group
    std::string member_id;
    std::optional<std::string> group_instance_id;  // null unless the member is static
    std::vector<TxnOffsetCommitRequestTopic> topics;

    static void fields(auto& m, auto& f) {
        f("transactional_id", m.transactional_id);
        f("group_id", m.group_id);
        f("producer_id", m.producer_id);
        f("producer_epoch", m.producer_epoch);
        f("generation_id_or_member_epoch", m.generation_id_or_member_epoch, since(3));
        f("member_id", m.member_id, since(3));
        f("group_instance_id", m.group_instance_id, since(3));
        f("topics", m.topics);
    }
    bool operator==(const TxnOffsetCommitRequest&) const = default;
};

struct TxnOffsetCommitResponse {
    static constexpr Api api = api_of(ApiKey::txn_offset_commit);

    struct TxnOffsetCommitResponseTopic {
        std::string name;
        base::Uuid topic_id;
        std::vector<PartitionError> partitions;

        static void fields(auto& m, auto& f) {
            f("name", m.name, until(5));
            f("topic_id", m.topic_id, since(6));
            f("partitions", m.partitions);
        }
        bool operator==(const TxnOffsetCommitResponseTopic&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<TxnOffsetCommitResponseTopic> topics;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("topics", m.topics);
    }
    bool operator==(const TxnOffsetCommitResponse&) const = default;
};

}  // namespace kafka
