#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/offsets.h"
#include "common/kafka/messages/delete_topics.h"

namespace cli {

struct NewTopic {
    std::string name;
    int32_t partitions = -1;          // -1: the cluster's default
    int16_t replication_factor = -1;  // likewise
    std::vector<std::pair<std::string, std::string>> configs{};
};

enum class Creation : uint8_t {
    created,
    existed,
    in_doubt,  // a retry found the topic, which the interrupted attempt has probably created
};
/// Retries as needed, and reports the broker's errors through failure(). With `if_not_exists`, an
/// existing topic is left unchanged.
base::Result<Creation> create_topic(KafkaClient& client, const NewTopic& topic,
                                    bool if_not_exists = false, bool validate_only = false);
/// `count` is the new total.
base::Status create_partitions(KafkaClient& client, const std::string& name, int32_t count,
                               bool validate_only = false);
/// Returns kAborted, for retry(), until every partition of a new topic has a known leader.
base::Status check_topic_ready(KafkaClient& client, const std::string& name);
/// Returns how long the topic can be undeleted, in ms. kNotFound: there is no such topic.
base::Result<int64_t> delete_topic(KafkaClient& client, const std::string& name, kafka::Disposal);
/// Retries as needed. Returns kNotFound only if the topic did not exist beforehand.
base::Result<int64_t> find_and_delete_topic(KafkaClient& client, const std::string& name,
                                            kafka::Disposal);

/// Deletes the records before these offsets, with retries. Returns the partitions that failed.
base::Result<PartitionErrors> delete_records(KafkaClient& client, const TopicOffsets& before);

/// The properties of a topic that constrain a producer.
struct TopicLimits {
    int32_t partitions = 0;                      // 0: the topic doesn't exist yet
    std::optional<int64_t> max_message_bytes{};  // also empty if the user may not read it
    std::optional<int64_t> min_isr{};            // min.insync.replicas, if readable
    bool only_compacted = false;                 // from cleanup.policy, if readable
    bool may_write = true, may_delete = true;    // according to the user's ACLs
};
base::Result<TopicLimits> topic_limits(KafkaClient& client, const std::string& name);

}  // namespace cli
