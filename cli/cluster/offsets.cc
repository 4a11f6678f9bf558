#include "cli/cluster/offsets.h"

#include <algorithm>

#include "cli/terminal/output.h"
#include "kafka/messages/list_offsets.h"

namespace cli {
namespace {

/// The ListOffsets requests of one query to one leader.
class LeaderOffsets {
  public:
    LeaderOffsets(Connection& leader, const std::vector<TopicPartition>& partitions,
                  Deadline deadline)
        : leader_(leader), partitions_(partitions), deadline_(deadline) {}

    base::Status add_to(OffsetListing& listing, const OffsetQuery& query);

  private:
    /// A partition that fails is missing from the result, and is added to errors_.
    base::Result<TopicOffsets> list(int64_t timestamp, bool read_committed);

    Connection& leader_;
    const std::vector<TopicPartition>& partitions_;  // sorted
    Deadline deadline_;
    PartitionErrors errors_;
};

base::Result<TopicOffsets> LeaderOffsets::list(int64_t timestamp, bool read_committed) {
    kafka::ListOffsetsRequest request;
    request.replica_id = -1;  // a consumer
    request.isolation_level = read_committed ? 1 : 0;
    for (const auto& [topic, index] : partitions_) {
        if (request.topics.empty() || request.topics.back().name != topic)
            request.topics.push_back({topic, {}});
        request.topics.back().partitions.push_back(
            {.partition_index = index, .timestamp = timestamp});
    }
    ASSIGN_OR_RETURN(const auto response,
                     leader_.call<kafka::ListOffsetsResponse>(request, deadline_));
    TopicOffsets out;
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            const TopicPartition partition{topic.name, p.partition_index};
            if (p.error_code == kafka::ErrorCode::none) out[partition] = p.offset;
            else errors_[partition] = kafka::name(p.error_code);
        }
    for (const TopicPartition& partition : partitions_)
        if (!out.contains(partition)) errors_.emplace(partition, "missing from the response");
    return out;
}

base::Status LeaderOffsets::add_to(OffsetListing& listing, const OffsetQuery& query) {
    // https://kafka.apache.org/protocol#The_Messages_ListOffsets
    constexpr int64_t latest = -1, earliest = -2, earliest_local = -4;
    ASSIGN_OR_RETURN(const TopicOffsets starts, list(earliest, false));
    TopicOffsets local_starts = starts;
    if (query.with_local_start) {
        ASSIGN_OR_RETURN(local_starts, list(earliest_local, false));
    }
    ASSIGN_OR_RETURN(const TopicOffsets high_watermarks, list(latest, false));
    TopicOffsets ends = high_watermarks;
    if (query.read_committed) {
        ASSIGN_OR_RETURN(ends, list(latest, true));
    }
    // List these after the ends: a time that matches no record must not skip records appended
    // meanwhile.
    std::vector<TopicOffsets> for_time(query.positions.size());
    for (size_t i = 0; i < query.positions.size(); ++i) {
        if (query.positions[i].kind != Position::Kind::time) continue;
        ASSIGN_OR_RETURN(for_time[i], list(query.positions[i].value, query.read_committed));
    }
    for (const TopicPartition& partition : partitions_) {
        if (const auto error = errors_.find(partition); error != errors_.end()) {
            listing.errors.insert(*error);
            continue;
        }
        ResolvedOffsets& out = listing.resolved[partition];
        out.range = {starts.at(partition), ends.at(partition)};
        out.local_start = std::max(out.range.start, local_starts.at(partition));
        out.high_watermark = high_watermarks.at(partition);
        for (size_t i = 0; i < query.positions.size(); ++i)
            out.offsets.push_back(offset_in(out.range, query.positions[i], for_time[i][partition]));
    }
    return base::ok();
}

/// One attempt for the partitions left in `query`; removes those that it resolves.
base::Status list_remaining(KafkaClient& client, OffsetQuery& query, OffsetListing& listing) {
    ASSIGN_OR_RETURN(OffsetListing attempt, list_offsets_once(client, query));
    for (const auto& [partition, offsets] : attempt.resolved) query.partitions.erase(partition);
    listing.resolved.merge(attempt.resolved);
    listing.errors = std::move(attempt.errors);
    return base::ok();
}

}  // namespace

TopicOffsets first_offsets(const OffsetListing& listing) {
    TopicOffsets out;
    for (const auto& [partition, found] : listing.resolved) out[partition] = found.offsets.front();
    return out;
}

base::Result<OffsetListing> list_offsets_once(KafkaClient& client, const OffsetQuery& query) {
    OffsetListing out;
    const auto request_to = [&](int32_t id,
                                const std::vector<TopicPartition>& led) -> base::Status {
        const Deadline request_deadline = client.deadline_within(query.leader_timeout);
        ASSIGN_OR_RETURN(Connection * leader, client.broker(id, request_deadline));
        return LeaderOffsets(*leader, led, request_deadline).add_to(out, query);
    };
    ASSIGN_OR_RETURN(PartitionErrors errors, for_each_leader(client, query.partitions, request_to));
    out.errors.merge(errors);
    return out;
}

base::Result<OffsetListing> list_available_offsets(KafkaClient& client, OffsetQuery query) {
    OffsetListing out;
    RETURN_IF_ERROR(retry_during_failover(client, [&]() -> base::Result<bool> {
        RETURN_IF_ERROR(list_remaining(client, query, out));
        return std::ranges::all_of(out.errors, [](const auto& error) {
            return error.second == without_leader || error.second == was_deleted;
        });
    }));
    return out;
}

base::Result<OffsetListing> list_all_offsets(KafkaClient& client, OffsetQuery query) {
    // A lookup by time may be slow. The remaining time is reserved for a failover.
    query.leader_timeout = std::chrono::milliseconds(client.request_timeout_ms() / 3);
    OffsetListing out;
    RETURN_IF_ERROR(client.retry([&]() -> base::Status {
        RETURN_IF_ERROR(list_remaining(client, query, out));
        return out.errors.empty() ? base::ok() : absl::AbortedError(errors_text(out.errors));
    }));
    return out;
}

base::Result<PartitionOffsets> find_offsets(KafkaClient& client, const std::string& topic,
                                            const std::vector<base::PartitionIndex>& partitions,
                                            Position position) {
    OffsetQuery query{.partitions = {}, .positions = {position}};
    for (const base::PartitionIndex index : partitions) query.partitions.emplace(topic, index);
    ASSIGN_OR_RETURN(const OffsetListing listing, list_all_offsets(client, std::move(query)));
    PartitionOffsets out;
    for (const auto& [partition, offset] : first_offsets(listing)) out[partition.second] = offset;
    return out;
}

std::vector<base::PartitionIndex> all_partitions(const Topic& topic) {
    std::vector<base::PartitionIndex> out;
    for (const auto& p : topic.partitions) out.push_back(p.partition_index);
    return out;
}

base::Status no_such_partition(const std::string& topic, base::PartitionIndex index,
                               int64_t count) {
    return base::not_found("topic '" + topic + "' has no partition " + std::to_string(index) +
                           "\nIt has " + counted(count, "partition") + ", numbered from 0.");
}

base::Result<std::set<TopicPartition>> select_partitions(
    const std::vector<Topic>& topics, const std::vector<base::PartitionIndex>& indexes) {
    std::set<TopicPartition> out;
    for (const Topic& topic : topics) {
        const std::string name = topic.name.value_or("");
        const auto count = static_cast<int64_t>(topic.partitions.size());
        for (const base::PartitionIndex index : indexes.empty() ? all_partitions(topic) : indexes) {
            if (index < 0 || index >= count) return no_such_partition(name, index, count);
            out.emplace(name, index);
        }
    }
    return out;
}

base::Result<std::vector<Topic>> find_topics(KafkaClient& client,
                                             const std::vector<std::string>& names) {
    std::vector<Topic> out;
    for (const std::string& name : std::set(names.begin(), names.end())) {
        ASSIGN_OR_RETURN(Topic topic, client.topic(name));
        out.push_back(std::move(topic));
    }
    return out;
}

base::Result<std::vector<Topic>> existing_topics(KafkaClient& client,
                                                 const std::set<std::string>& names) {
    return client.retry([&]() -> base::Result<std::vector<Topic>> {
        ASSIGN_OR_RETURN(auto metadata, metadata_of(client, names));
        std::erase_if(metadata.topics, [](const Topic& topic) {
            return topic.error_code == kafka::ErrorCode::unknown_topic_or_partition;
        });
        for (const Topic& topic : metadata.topics)
            RETURN_IF_ERROR(check_access(topic.error_code,
                                         "topic '" + topic.name.value_or("") + "'",
                                         "DESCRIBE on this TOPIC"));
        return std::move(metadata.topics);
    });
}

PartitionErrors offline_partitions(const std::vector<Topic>& topics) {
    PartitionErrors out;
    for (const Topic& topic : topics)
        for (const auto& p : topic.partitions)
            if (p.leader_id < 0) out[{topic.name.value_or(""), p.partition_index}] = without_leader;
    return out;
}

}  // namespace cli
