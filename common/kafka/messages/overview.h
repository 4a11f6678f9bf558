#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/blocked_queue.h"
#include "common/kafka/messages/degradation.h"
#include "common/kafka/wire.h"

namespace kafka {

/// The controller's view of all partitions and nodes, in a ListPartitionReassignments response.
/// Like that response and DescribeLogDirs, it names topics to any client that may describe the
/// cluster.
struct Overview {
    struct Partition {
        int32_t leader = -1;
        std::vector<int32_t> replicas;
        std::vector<int32_t> isr;
        std::vector<int32_t> offline;

        static void fields(auto& m, auto& f) {
            f("leader", m.leader);
            f("replicas", m.replicas);
            f("isr", m.isr);
            f("offline", m.offline);
        }
        bool operator==(const Partition&) const = default;
    };

    struct Topic {
        std::string name;
        bool is_internal = false;
        int32_t min_isr = 1;
        std::vector<Partition> partitions;  // by index

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("is_internal", m.is_internal);
            f("min_isr", m.min_isr);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    bool present = false;  // false: not requested, or the server does not know it
    std::vector<Topic> topics;
    std::vector<std::string> config_warnings;
    std::vector<std::string> clock_problems;
    std::vector<Degradation> degradations;  // by node
    std::vector<BlockedQueue> blocked_queues = {};

    static void fields(auto& m, auto& f) {
        f("present", m.present);
        f("topics", m.topics);
        f("config_warnings", m.config_warnings);
        f("clock_problems", m.clock_problems);
        f("degradations", m.degradations);
        f("blocked_queues", m.blocked_queues);
    }
    bool operator==(const Overview&) const = default;
};

}  // namespace kafka
