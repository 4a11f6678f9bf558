#include "common/kafka/group_description.h"

#include <gtest/gtest.h>

namespace kafka {
namespace {

using Statuses = std::vector<std::string>;

DescribedAssignment of_orders(std::vector<int32_t> partitions) {
    DescribedAssignment out;
    auto& topic = out.topic_partitions.emplace_back();
    topic.topic_name = "orders";
    topic.partitions = std::move(partitions);
    return out;
}

class GroupDescriptionTest : public testing::Test {
  protected:
    GroupDescriptionTest() { group_.group_epoch = group_.assignment_epoch = 7; }

    ConsumerGroupDescribeResponse::Member& add(const std::string& client, int32_t epoch,
                                               std::vector<int32_t> partitions,
                                               std::vector<int32_t> target) {
        auto& member = group_.members.emplace_back();
        member.member_id = "m" + std::to_string(group_.members.size());
        member.client_id = client;
        member.member_epoch = epoch;
        member.assignment = of_orders(std::move(partitions));
        member.target_assignment = of_orders(std::move(target));
        return member;
    }
    Statuses statuses() const {
        Statuses out;
        for (const auto& member : group_description(group_).members) out.push_back(member.status);
        return out;
    }

    ConsumerGroupDescribeResponse::DescribedGroup group_;
};

TEST_F(GroupDescriptionTest, NamesTheMemberThatHoldsUpARebalance) {
    add("a", 6, {3, 0}, {0, 4});
    add("b", 7, {}, {2, 3});
    add("c", 7, {1}, {1});
    add("d", 6, {5}, {5});
    EXPECT_EQ(statuses(),
              (Statuses{"giving up orders-3",
                        "waits for orders-3, which a still has; gets orders-2 with its next "
                        "heartbeat",
                        "", "gets the new epoch with its next heartbeat"}));
}

TEST_F(GroupDescriptionTest, NamesOwnersUnambiguously) {
    add("same", 6, {0}, {});
    add("same", -2, {1}, {}).instance_id = "pod-1";
    add("same", 7, {}, {0, 1});
    const Statuses found = statuses();
    EXPECT_TRUE(found[1].starts_with("has left; keeps its partitions"));
    EXPECT_EQ(found[2],
              "waits for orders-0, which m1 still has; waits for orders-1, which pod-1 still has");
}

TEST_F(GroupDescriptionTest, AbridgesLongStatuses) {
    std::vector<int32_t> all;
    for (int32_t index = 0; index < 100; ++index) {
        add("c" + std::to_string(index), 6, {index}, {});
        all.push_back(index);
    }
    add("new", 7, {}, all);
    EXPECT_TRUE(statuses().back().ends_with("orders-10 and 89 more, which others still have"));
}

TEST_F(GroupDescriptionTest, MembersWaitWhileTheAssignmentIsDelayed) {
    add("a", 7, {0}, {0});
    group_.group_epoch = 8;
    EXPECT_EQ(statuses(), Statuses{"waits for the group's next assignment"});
}

TEST_F(GroupDescriptionTest, AMissingGroupHasOneError) {
    group_.error_code = ErrorCode::unsupported_version;
    EXPECT_EQ(group_description(group_).error_code, ErrorCode::group_id_not_found);
    group_.error_code = ErrorCode::not_coordinator;
    EXPECT_EQ(group_description(group_).error_code, ErrorCode::not_coordinator);
    DescribeGroupsResponse::DescribedGroup classic;
    classic.group_state = "Dead";
    EXPECT_EQ(group_description(classic).error_code, ErrorCode::group_id_not_found);
}

}  // namespace
}  // namespace kafka
