#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/kafka/consumer_protocol.h"
#include "common/kafka/group_type.h"
#include "common/kafka/messages/blocked_queue.h"
#include "common/kafka/messages/consumer_group_describe.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/share_group_describe.h"
#include "common/kafka/messages/streams_group_describe.h"

/// Groups of all types in one form, for the command line and the console. Each type has its own
/// API, which reports a group of another type as not found.
namespace kafka {

struct MemberDescription {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::optional<std::string> rack;
    std::string client_id;
    std::string client_host;
    /// The protocol that the member speaks. Unknown in version 0 of ConsumerGroupDescribe.
    std::optional<GroupType> protocol;
    std::optional<int32_t> epoch;  // none in a classic group
    std::vector<std::string> topics;
    std::optional<std::string> pattern;
    TopicPartitions partitions;             // sorted; includes those that it has to give up
    std::optional<TopicPartitions> target;  // sorted; only in a consumer or streams group
    TopicPartitions standby;                // sorted; those of its standby tasks
    /// "giving up orders-3", "waits for orders-3, which billing-1 still has". Empty if the member
    /// is not rebalancing.
    std::string status;
};

struct GroupDescription {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::string group_id;
    GroupType type = GroupType::classic;
    std::string state;
    std::string protocol_type;
    std::string assignor;
    std::optional<int32_t> group_epoch;  // none in a classic group
    std::optional<int32_t> assignment_epoch;
    std::vector<MemberDescription> members;
};

/// The error is GROUP_ID_NOT_FOUND however the broker reports that it has no such group of that
/// type: older versions call it dead, and a disabled protocol is an unsupported version.
GroupDescription group_description(const DescribeGroupsResponse::DescribedGroup&);
GroupDescription group_description(const ConsumerGroupDescribeResponse::DescribedGroup&);
GroupDescription group_description(const ShareGroupDescribeResponse::DescribedGroup&);
/// The partitions of a task are those with its number, in the topics that it reads.
GroupDescription group_description(const StreamsGroupDescribeResponse::DescribedGroup&);

/// The types to try, in order, until a group is found. Classic comes again at the end, because a
/// consumer group may be downgraded between two requests.
std::vector<GroupType> group_types_to_try(bool consumer_groups, bool share_groups,
                                          bool streams_groups);

/// "orders-0, orders-3", or "orders-0, …, orders-7 and 12 more".
std::string partitions_text(const TopicPartitions&);

/// One line for each group and cause, as "share group workers is blocked in jobs-0, jobs-1: …".
std::vector<std::string> blocked_queues_text(const std::vector<BlockedQueue>&);

}  // namespace kafka
