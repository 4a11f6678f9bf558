#pragma once
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"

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

}  // namespace cli
