// Operations on the groups of one coordinator. None of them retries.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/group_description.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka_client/call.h"
#include "common/kafka_client/partitions.h"

namespace kafka_client {

struct Coordinator {
    SendCall send;
    base::BrokerId id = any_broker;  // the default suits a `send` that finds the coordinator
};

using GroupDescriptions = std::vector<kafka::GroupDescription>;
/// Each description has its own error code.
void describe_groups(const Coordinator&, kafka::GroupType, const std::vector<std::string>& groups,
                     base::Function<void(base::Result<GroupDescriptions>)> done);
/// Tries the types in order (kafka::group_types_to_try), and then fails with GROUP_ID_NOT_FOUND.
void find_group(const Coordinator&, const std::string& group, std::vector<kafka::GroupType> types,
                base::Function<void(base::Result<kafka::GroupDescription>)> done);

/// Member ids. Only in a share group has a partition more than one.
using Readers = std::map<TopicPartition, std::vector<std::string>>;
Readers readers_of(const kafka::GroupDescription&);

/// A group's progress in one partition.
struct GroupOffset {
    std::optional<base::Offset> committed = {};  // of a share group: its start offset
    base::LeaderEpoch leader_epoch = -1;
    std::string metadata = {};
    /// Only a share group has other errors than UNSTABLE_OFFSET_COMMIT.
    kafka::ErrorCode error_code = kafka::ErrorCode::none;
    std::optional<int64_t> share_lag = {};  // records whose delivery is not complete
    std::string blocked_by = {};            // of a share group; empty: nothing
};
using GroupOffsets = std::map<TopicPartition, GroupOffset>;
using OffsetsByGroup = std::map<std::string, base::Result<GroupOffsets>>;

/// Omits the partitions without an offset.
TopicOffsets committed_offsets(const GroupOffsets&);

struct GroupOffsetsQuery {
    std::vector<std::string> groups;
    bool share = false;
    bool with_share_lag = true;  // needs the partitions' leaders
    /// If this is false, an offset that a transaction is committing has its previous value.
    bool require_stable = false;
};
/// The result has each group of the query. Before Kafka 3.0, a query of several groups fails with
/// kUnimplemented.
void fetch_group_offsets(const Coordinator&, const GroupOffsetsQuery&,
                         base::Function<void(OffsetsByGroup)> done);

/// A commit from outside the group.
kafka::OffsetCommitRequest commit_request(const std::string& group, const TopicOffsets&);
/// The coordinator may accept some topics and reject others.
using StoredOffsets = std::map<TopicPartition, base::Status>;
/// Commits the offsets, or makes them a share group's start offsets.
void store_group_offsets(const Coordinator&, kafka::OffsetCommitRequest, bool share,
                         base::Function<void(base::Result<StoredOffsets>)> done);

}  // namespace kafka_client
