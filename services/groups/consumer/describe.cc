// A consumer group as administrators see it.
#include <algorithm>

#include "common/kafka/consumer_protocol.h"
#include "common/kafka/grpc_member.h"
#include "services/groups/consumer/classic_protocol.h"
#include "services/groups/consumer/group.h"

namespace groups::consumer {

Group::State Group::state() const {
    if (members_.empty()) return State::empty;
    if (epoch() > assignment_epoch()) return State::assigning;
    const auto reconciled = [this](const Entry& e) { return is_reconciled(e.second); };
    return std::ranges::all_of(members_, reconciled) ? State::stable : State::reconciling;
}

std::string_view Group::state_name() const {
    switch (state()) {
        case State::empty:
            return "Empty";
        case State::assigning:
            return "Assigning";
        case State::reconciling:
            return "Reconciling";
        case State::stable:
            break;
    }
    return "Stable";
}

const std::optional<std::string>& Group::protocol_type() {
    static const std::optional<std::string> type = "consumer";
    return type;
}

kafka::ConsumerGroupDescribeResponse::DescribedGroup Group::describe() const {
    kafka::ConsumerGroupDescribeResponse::DescribedGroup group{
        .group_id = id_,
        .group_state = std::string(state_name()),
        .group_epoch = epoch(),
        .assignment_epoch = assignment_epoch(),
        .assignor_name = std::string(assignor())};
    for (const auto& [id, member] : members_) {
        const auto& m = member.metadata;
        PartitionSet held;
        std::ranges::merge(member.current.assigned.partitions, member.current.revoking.partitions,
                           std::back_inserter(held));
        group.members.push_back(
            {.member_id = id,
             .instance_id = m.instance_id,
             .rack_id = m.rack_id,
             .member_epoch = member.current.epoch,
             .client_id = m.client_id,
             .client_host = m.client_host,
             .subscribed_topic_names = m.topics,
             .subscribed_topic_regex = m.pattern,
             .assignment = described(held, *cluster_),
             .target_assignment = described(member.target.partitions, *cluster_),
             .member_type = static_cast<int8_t>(m.classic ? 0 : 1)});
    }
    return group;
}

bool Group::passes_as_classic() const {
    return std::ranges::all_of(members_, [](const Entry& e) {
        return e.second.metadata.classic || kafka::is_grpc_member(e.first);
    });
}

kafka::DescribeGroupsResponse::DescribedGroup Group::describe_as_classic() const {
    const State now = state();
    kafka::DescribeGroupsResponse::DescribedGroup group;
    group.group_id = id_;
    if (now == State::assigning) group.group_state = "PreparingRebalance";
    else if (now == State::reconciling) group.group_state = "CompletingRebalance";
    else group.group_state = state_name();
    group.protocol_type = protocol_type().value_or("");
    if (now == State::stable) group.protocol_data = assignor();
    for (const auto& [id, member] : members_) {
        auto& described = group.members.emplace_back();
        described.member_id = id;
        described.group_instance_id = member.metadata.instance_id;
        described.client_id = member.metadata.client_id;
        described.client_host = member.metadata.client_host;
        described.member_metadata = kafka::subscription(member.metadata.topics);
        described.member_assignment =
            encode_assignment(member.current.assigned.partitions, member.metadata, *cluster_);
    }
    return group;
}

}  // namespace groups::consumer
