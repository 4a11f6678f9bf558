#include "lab/cluster/offsets.h"

#include <set>

#include "cli/cluster/offsets.h"
#include "kafka/messages/list_offsets.h"

namespace lab {
namespace {

kafka::ListOffsetsRequest local_starts_request(const std::vector<cli::TopicPartition>& of_topic) {
    constexpr int64_t earliest_local = -4;  // KIP-405
    kafka::ListOffsetsRequest out;
    out.replica_id = -1;  // a consumer
    out.topics.push_back({of_topic.front().first, {}});
    for (const auto& [topic, index] : of_topic)
        out.topics[0].partitions.push_back({.partition_index = index, .timestamp = earliest_local});
    return out;
}

}  // namespace

base::Result<Offsets> end_offsets(cli::KafkaClient& client, const std::string& topic) {
    ASSIGN_OR_RETURN(const cli::Topic found, client.topic(topic));
    ASSIGN_OR_RETURN(const auto ends,
                     cli::find_offsets(client, topic, cli::all_partitions(found), cli::Position{}));
    Offsets out;
    for (const auto& [partition, end] : ends) out.push_back(end);
    return out;
}

base::Result<bool> have_left_disks(cli::KafkaClient& client, const std::string& topic,
                                   const Offsets& offsets) {
    std::set<cli::TopicPartition> partitions;
    for (size_t i = 0; i < offsets.size(); ++i)
        partitions.emplace(topic, static_cast<base::PartitionIndex>(i));
    size_t passed = 0;
    const auto count_passed = [&](int32_t leader, const auto& led) -> base::Status {
        ASSIGN_OR_RETURN(const auto response,
                         client.call<kafka::ListOffsetsResponse>(
                             client.broker(leader, client.deadline()), local_starts_request(led)));
        for (const auto& listed : response.topics)
            for (const auto& one : listed.partitions)
                if (one.error_code == kafka::ErrorCode::none &&
                    one.offset >= offsets.at(static_cast<size_t>(one.partition_index)))
                    ++passed;
        return base::ok();
    };
    RETURN_IF_ERROR(cli::for_each_leader(client, partitions, count_passed).status());
    return passed == offsets.size();
}

}  // namespace lab
