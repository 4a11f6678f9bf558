#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/offsets.h"

namespace cli {

struct NewTopic {
    std::string name;
    int32_t partitions = -1;          // -1: the cluster's default
    int16_t replication_factor = -1;  // likewise
    std::vector<std::pair<std::string, std::string>> configs{};
};

/// What the broker refuses is told as failure() has it. With `if_not_exists` one that is there is
/// left as it is.
base::Status create_topic(KafkaClient& client, const NewTopic& topic, bool if_not_exists = false);
/// kAborted, for retry(): it is created, and not every partition has a leader that is known.
base::Status look_for_new_topic(KafkaClient& client, const std::string& name);
/// kNotFound: there is no such topic.
base::Status delete_topic(KafkaClient& client, const std::string& name);
/// With retries. kNotFound only if there was no such topic before.
base::Status find_and_delete_topic(KafkaClient& client, const std::string& name);

/// Deletes the records before these offsets, with retries. Returns the partitions that failed.
base::Result<PartitionErrors> delete_records(KafkaClient& client, const TopicOffsets& before);

/// What a producer should know of its topic.
struct TopicLimits {
    int32_t partitions = 0;                      // 0: the topic doesn't exist yet
    std::optional<int64_t> max_message_bytes{};  // empty also if the user may not read it
    bool only_compacted = false;                 // by cleanup.policy, if the user may read it
    bool may_write = true, may_delete = true;    // by the user's ACLs
};
base::Result<TopicLimits> topic_limits(KafkaClient& client, const std::string& name);

}  // namespace cli
