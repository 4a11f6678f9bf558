#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Moves replicas of this broker to other log directories (KIP-113).
struct AlterReplicaLogDirsRequest {
    static constexpr Api api = api_of(ApiKey::alter_replica_log_dirs);

    struct AlterReplicaLogDir {
        struct AlterReplicaLogDirTopic {
            std::string name;
            std::vector<int32_t> partitions;

            static void fields(auto& m, auto& f) {
                f("name", m.name);
                f("partitions", m.partitions);
            }
            bool operator==(const AlterReplicaLogDirTopic&) const = default;
        };

        std::string path;
        std::vector<AlterReplicaLogDirTopic> topics;

        static void fields(auto& m, auto& f) {
            f("path", m.path);
            f("topics", m.topics);
        }
        bool operator==(const AlterReplicaLogDir&) const = default;
    };

    std::vector<AlterReplicaLogDir> dirs;

    static void fields(auto& m, auto& f) { f("dirs", m.dirs); }
    bool operator==(const AlterReplicaLogDirsRequest&) const = default;
};

struct AlterReplicaLogDirsResponse {
    static constexpr Api api = api_of(ApiKey::alter_replica_log_dirs);

    struct AlterReplicaLogDirTopicResult {
        std::string topic_name;
        std::vector<PartitionError> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_name", m.topic_name);
            f("partitions", m.partitions);
        }
        bool operator==(const AlterReplicaLogDirTopicResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<AlterReplicaLogDirTopicResult> results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("results", m.results);
    }
    bool operator==(const AlterReplicaLogDirsResponse&) const = default;
};

}  // namespace kafka
