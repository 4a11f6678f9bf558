#include "cli/cluster/offsets.h"

#include <algorithm>

#include "cli/terminal/output.h"
#include "common/kafka_client/offsets.h"

namespace cli {
namespace {

ResolvedOffsets resolve_positions(const kafka_client::Bounds& bounds, const OffsetQuery& query) {
    ResolvedOffsets out{.range = {bounds.start, query.read_committed ? bounds.stable : bounds.end},
                        .high_watermark = bounds.end,
                        .local_start = std::max(bounds.start, bounds.local_start)};
    auto at_time = bounds.at_times.begin();
    for (const Position position : query.positions)
        out.offsets.push_back(offset_in(out.range, position,
                                        position.kind == Position::Kind::time ? *at_time++ : -1));
    return out;
}

/// Fails if a call does, and then resolves no partition.
base::Status list_from_leader(const kafka_client::SendCall& leader,
                              const std::vector<TopicPartition>& partitions,
                              const OffsetQuery& query, OffsetListing& to) {
    kafka_client::BoundsQuery wanted{.local_start = query.with_local_start,
                                     .stable = query.read_committed};
    for (const Position position : query.positions)
        if (position.kind == Position::Kind::time) wanted.times.push_back(position.value);
    kafka_client::PartitionLeaders led;
    for (const TopicPartition& partition : partitions) led[partition] = {kafka_client::any_broker};
    for (const auto& [partition, bounds] : run_operation<kafka_client::BoundsByPartition>(
             kafka_client::find_bounds, leader, led, wanted)) {
        if (bounds.error.ok()) to.resolved[partition] = resolve_positions(bounds, query);
        else if (kafka_client::kafka_error(bounds.error).code == kafka::ErrorCode::none)
            return bounds.error;
        else to.errors[partition] = base::message(bounds.error);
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
        return list_from_leader(leader->sender(request_deadline), led, query, out);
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
