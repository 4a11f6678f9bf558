#include "common/kafka/group_description.h"

#include <algorithm>
#include <iterator>

#include <map>
#include "absl/strings/str_join.h"
#include "common/kafka/consumer_assignment.h"

namespace kafka {
namespace {

/// The member epoch of a static member that has left and keeps its partitions.
constexpr int32_t absent_member_epoch = -2;

TopicPartitions sorted_partitions(const DescribedAssignment& described) {
    TopicPartitions out;
    for (const auto& topic : described.topic_partitions)
        for (const int32_t index : topic.partitions) out.emplace_back(topic.topic_name, index);
    std::ranges::sort(out);
    return out;
}

TopicPartitions partitions_without(const TopicPartitions& all, const TopicPartitions& removed) {
    TopicPartitions out;
    std::ranges::set_difference(all, removed, std::back_inserter(out));
    return out;
}

template <class Described>
GroupDescription group_heading(const Described& group, GroupType type) {
    GroupDescription out;
    const bool missing = group.error_code == ErrorCode::unsupported_version ||
                         (group.error_code == ErrorCode::none && group.group_state == "Dead");
    out.error_code = missing ? ErrorCode::group_id_not_found : group.error_code;
    out.error_message = group.error_message;
    out.group_id = group.group_id;
    out.type = type;
    out.state = group.group_state;
    if constexpr (requires { group.group_epoch; }) {
        out.protocol_type = name(type);
        out.assignor = std::optional<std::string>(group.assignor_name).value_or("");
        out.group_epoch = group.group_epoch;
        out.assignment_epoch = group.assignment_epoch;
    }
    return out;
}

template <class Member>
MemberDescription member_heading(const Member& member) {
    MemberDescription out;
    out.member_id = member.member_id;
    out.client_id = member.client_id;
    out.client_host = member.client_host;
    if constexpr (requires { member.member_epoch; }) {
        out.rack = member.rack_id;
        out.epoch = member.member_epoch;
    }
    if constexpr (requires { member.subscribed_topic_names; }) {
        out.topics = member.subscribed_topic_names;
        std::ranges::sort(out.topics);
        out.partitions = sorted_partitions(member.assignment);
    }
    return out;
}

using PartitionOwners = std::map<TopicPartitions::value_type, std::string>;

/// Names each owner by its instance id, or its client id if that is unique, or its member id.
PartitionOwners owner_names(const std::vector<MemberDescription>& members) {
    std::map<std::string, size_t> clients;
    for (const auto& member : members) ++clients[member.client_id];
    PartitionOwners out;
    for (const auto& member : members) {
        const bool by_client = !member.client_id.empty() && clients[member.client_id] == 1;
        const std::string owner =
            member.instance_id.value_or(by_client ? member.client_id : member.member_id);
        for (const auto& partition : member.partitions) out[partition] = owner;
    }
    return out;
}

/// One clause for each of the first owners of the partitions that a member lacks.
std::vector<std::string> awaited_clauses(const TopicPartitions& lacking,
                                         const PartitionOwners& owners) {
    constexpr size_t max_owners = 3;
    std::map<std::string, TopicPartitions> by_owner;
    TopicPartitions unowned, of_others;
    for (const auto& partition : lacking) {
        const auto owner = owners.find(partition);
        if (owner == owners.end()) unowned.push_back(partition);
        else if (by_owner.size() < max_owners || by_owner.contains(owner->second))
            by_owner[owner->second].push_back(partition);
        else of_others.push_back(partition);
    }
    std::vector<std::string> out;
    out.reserve(by_owner.size());
    for (const auto& [owner, partitions] : by_owner)
        out.push_back("waits for " + partitions_text(partitions) + ", which " + owner +
                      " still has");
    if (!of_others.empty())
        out.push_back("waits for " + partitions_text(of_others) + ", which others still have");
    if (!unowned.empty())
        out.push_back("gets " + partitions_text(unowned) + " with its next heartbeat");
    return out;
}

/// For a member that has no partitions to give up or to wait for.
std::string epoch_status(const MemberDescription& member, const GroupDescription& group) {
    if (group.group_epoch > group.assignment_epoch) return "waits for the group's next assignment";
    if (member.epoch < group.assignment_epoch) return "gets the new epoch with its next heartbeat";
    return "";
}

std::string consumer_status(const MemberDescription& member, const GroupDescription& group,
                            const PartitionOwners& owners) {
    if (member.epoch == absent_member_epoch)
        return "has left; keeps its partitions until it returns or its session expires";
    const TopicPartitions target = member.target.value_or(TopicPartitions{});
    // A member gets no partition before it has given up the others.
    if (const auto revoked = partitions_without(member.partitions, target); !revoked.empty())
        return "giving up " + partitions_text(revoked);
    const auto clauses = awaited_clauses(partitions_without(target, member.partitions), owners);
    return clauses.empty() ? epoch_status(member, group) : absl::StrJoin(clauses, "; ");
}

using Subtopologies = std::vector<StreamsGroupDescribeResponse::Subtopology>;

TopicPartitions task_partitions(const std::vector<StreamsTaskIds>& tasks,
                                const Subtopologies& subtopologies) {
    TopicPartitions out;
    for (const auto& [id, partitions] : tasks) {
        const auto found =
            std::ranges::find(subtopologies, id, &Subtopologies::value_type::subtopology_id);
        if (found == subtopologies.end()) continue;
        for (const std::string_view topic : input_topics(*found))
            for (const int32_t index : partitions) out.emplace_back(topic, index);
    }
    std::ranges::sort(out);
    return out;
}

std::string classic_status(const std::string& state) {
    if (state == "PreparingRebalance") return "waits until all members have rejoined";
    if (state == "CompletingRebalance") return "waits for the leader's assignment";
    return "";
}

}  // namespace

GroupDescription group_description(const DescribeGroupsResponse::DescribedGroup& group) {
    GroupDescription out = group_heading(group, GroupType::classic);
    out.protocol_type = group.protocol_type;
    out.assignor = group.protocol_data;
    for (const auto& described : group.members) {
        auto& member = out.members.emplace_back(member_heading(described));
        member.instance_id = described.group_instance_id;
        member.protocol = GroupType::classic;
        if (group.protocol_type == "consumer")
            member.topics = read_subscription(described.member_metadata).value_or(member.topics);
        member.partitions = assigned_partitions(described.member_assignment);
        std::ranges::sort(member.partitions);
        member.status = classic_status(group.group_state);
    }
    return out;
}

GroupDescription group_description(const ConsumerGroupDescribeResponse::DescribedGroup& group) {
    GroupDescription out = group_heading(group, GroupType::consumer);
    for (const auto& described : group.members) {
        auto& member = out.members.emplace_back(member_heading(described));
        member.instance_id = described.instance_id;
        if (described.member_type == 0) member.protocol = GroupType::classic;
        if (described.member_type == 1) member.protocol = GroupType::consumer;
        if (!described.subscribed_topic_regex.value_or("").empty())
            member.pattern = described.subscribed_topic_regex;
        member.target = sorted_partitions(described.target_assignment);
    }
    const PartitionOwners owners = owner_names(out.members);
    for (auto& member : out.members) member.status = consumer_status(member, out, owners);
    return out;
}

GroupDescription group_description(const ShareGroupDescribeResponse::DescribedGroup& group) {
    GroupDescription out = group_heading(group, GroupType::share);
    for (const auto& described : group.members) {
        auto& member = out.members.emplace_back(member_heading(described));
        member.protocol = GroupType::share;
        member.status = epoch_status(member, out);
    }
    return out;
}

GroupDescription group_description(const StreamsGroupDescribeResponse::DescribedGroup& group) {
    GroupDescription out = group_heading(group, GroupType::streams);
    const Subtopologies subtopologies =
        group.topology ? group.topology->subtopologies.value_or(Subtopologies{}) : Subtopologies{};
    std::vector<std::string> topics;
    for (const auto& subtopology : subtopologies)
        for (const std::string_view topic : input_topics(subtopology)) topics.emplace_back(topic);
    std::ranges::sort(topics);
    for (const auto& described : group.members) {
        auto& member = out.members.emplace_back(member_heading(described));
        member.instance_id = described.instance_id;
        member.protocol = GroupType::streams;
        member.topics = topics;
        member.partitions = task_partitions(described.assignment.active_tasks, subtopologies);
        member.standby = task_partitions(described.assignment.standby_tasks, subtopologies);
        member.target = task_partitions(described.target_assignment.active_tasks, subtopologies);
    }
    const PartitionOwners owners = owner_names(out.members);
    for (auto& member : out.members)
        member.status = out.state == "NotReady"
                            ? "waits for topics that are missing or have the "
                              "wrong number of partitions; the coordinator's log names them"
                            : consumer_status(member, out, owners);
    return out;
}

std::vector<GroupType> group_types_to_try(bool consumer_groups, bool share_groups,
                                          bool streams_groups) {
    std::vector<GroupType> out{GroupType::classic};
    if (consumer_groups) out.push_back(GroupType::consumer);
    if (share_groups) out.push_back(GroupType::share);
    if (streams_groups) out.push_back(GroupType::streams);
    if (consumer_groups) out.push_back(GroupType::classic);
    return out;
}

std::string partitions_text(const TopicPartitions& partitions) {
    constexpr size_t max_named = 8;
    std::string out;
    for (size_t i = 0; i < std::min(partitions.size(), max_named); ++i)
        out +=
            (i == 0 ? "" : ", ") + partitions[i].first + "-" + std::to_string(partitions[i].second);
    if (partitions.size() > max_named)
        out += " and " + std::to_string(partitions.size() - max_named) + " more";
    return out;
}

std::vector<std::string> blocked_queues_text(const std::vector<BlockedQueue>& queues) {
    std::map<std::pair<std::string, std::string>, TopicPartitions> by_group_and_cause;
    for (const BlockedQueue& queue : queues)
        by_group_and_cause[{queue.group, queue.cause}].emplace_back(queue.topic, queue.partition);
    std::vector<std::string> lines;
    for (const auto& [key, partitions] : by_group_and_cause)
        lines.push_back("share group " + key.first + " is blocked in " +
                        partitions_text(partitions) + ": " + key.second);
    return lines;
}

}  // namespace kafka
