#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka_client/partitions.h"

// For requests to the leaders of many partitions, where one failure must not hide the other
// results.
namespace cli {

using kafka_client::TopicPartition;
using kafka_client::topics_of;

/// "orders-3"
std::string partition_text(const TopicPartition&);

/// Partitions without a result, each with a one-line reason such as the two below.
using PartitionErrors = std::map<TopicPartition, std::string>;
inline constexpr const char* without_leader = "no leader";
inline constexpr const char* was_deleted = "deleted";
/// "orders-0, orders-3: no leader; users-1: deleted". Long lists are abridged.
std::string errors_text(const PartitionErrors&);

struct Leaders {
    std::map<int32_t, std::vector<TopicPartition>> partitions;  // by broker, sorted
    PartitionErrors errors;
};
Leaders leaders_of(const std::set<TopicPartition>&, const kafka::MetadataResponse&);

/// Fetches the topics' metadata, with retries.
base::Result<kafka::MetadataResponse> metadata_of(KafkaClient&,
                                                  const std::set<std::string>& topics);

/// Calls `request_to(leader, partitions)` for each leader. Returns the partitions that have no
/// leader, or whose call failed.
template <class Request>
base::Result<PartitionErrors> for_each_leader(KafkaClient& client,
                                              const std::set<TopicPartition>& partitions,
                                              Request request_to) {
    ASSIGN_OR_RETURN(const auto metadata, metadata_of(client, topics_of(partitions)));
    Leaders leaders = leaders_of(partitions, metadata);
    for (const auto& [leader, led] : leaders.partitions) {
        const base::Status status = request_to(leader, led);
        if (status.ok()) continue;
        client.disconnect();  // the response may still arrive
        const std::string reason = base::message(status);
        for (const TopicPartition& partition : led)
            leaders.errors[partition] = reason.substr(0, reason.find('\n'));
    }
    return std::move(leaders.errors);
}

/// Repeats `attempt` until it returns true, for about as long as a failover takes.
template <class Attempt>
base::Status retry_during_failover(const KafkaClient& client, Attempt attempt) {
    using std::chrono::steady_clock;
    constexpr std::chrono::seconds timeout{3};
    constexpr std::chrono::milliseconds pause{200};
    const Deadline last = client.deadline_within(timeout);
    while (true) {
        ASSIGN_OR_RETURN(const bool done, attempt());
        if (done || steady_clock::now() + pause >= last) return base::ok();
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace cli
