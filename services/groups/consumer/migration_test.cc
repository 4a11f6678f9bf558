#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

class Migration : public MixedGroupTest {};

TEST_F(Migration, AClassicMemberKeepsItsPartitionsUntilItRejoins) {
    const auto old = classic_group();
    Client a{"a"};
    send(full_request(a));
    EXPECT_EQ(writes.size(), 1);
    beat(a);
    EXPECT_TRUE(a.owned.empty());
    EXPECT_EQ(heartbeat(old, 1), ErrorCode::rebalance_in_progress);
    EXPECT_EQ(rejoin(classic_member(old)), 2);
    converge({&a});
    EXPECT_EQ(a.owned.size(), 2);
    EXPECT_EQ(heartbeat(old, 2), ErrorCode::none);
    EXPECT_EQ(heartbeat(old, 1), ErrorCode::illegal_generation);
    expect_memory_is_log();
}

TEST_F(Migration, ARefusedUpgradeLeavesTheClassicGroupAlone) {
    classic_group("malformed");
    const auto parked = join(classic_member());
    Client a{"a"};
    EXPECT_THAT(beat(a).error_message.value_or(""), testing::HasSubstr("malformed"));
    settings().may_upgrade = false;
    EXPECT_THAT(beat(a).error_message.value_or(""), testing::HasSubstr("migration.policy"));
    EXPECT_FALSE(answered(parked));
    EXPECT_EQ(log.size(), 1);
}

TEST_F(Migration, WithMigrationDisabledNoClassicMemberJoinsAConsumerGroup) {
    settings().may_upgrade = settings().may_downgrade = false;
    call(full_request({"a"}));
    EXPECT_EQ(join_error(join(classic_member())), ErrorCode::inconsistent_group_protocol);
    EXPECT_EQ(consumers().members().size(), 1);
}

TEST_F(Migration, AConsumerGroupWhoseDeletionFailsDoesNotBecomeClassic) {
    Client a{"a"};
    beat(a);
    depart(a);
    take(groups.delete_group(now(), "g", ++last));
    commit("", -1);
    EXPECT_EQ(join_error(join(classic_member())), ErrorCode::coordinator_load_in_progress);
    persist(ErrorCode::not_enough_replicas);
    persist_all();
    ASSERT_NE(groups.find_consumer("g"), nullptr);
    expect_memory_is_log();
}

TEST_F(Migration, AClassicGroupWhoseDeletionFailsCanStillBeUpgraded) {
    EXPECT_EQ(leave(classic_group()), ErrorCode::none);
    take(groups.delete_group(now(), "g", ++last));
    ASSERT_EQ(writes.size(), 2);  // the empty generation, and the tombstone
    persist(ErrorCode::not_enough_replicas);
    persist(ErrorCode::not_enough_replicas);
    ASSERT_NE(groups.find_classic("g"), nullptr);
    EXPECT_EQ(call(full_request({"a"})).error_code, ErrorCode::none);
    expect_memory_is_log();
}

TEST_F(Migration, AnUpgradeEndsParkedJoins) {
    classic_group();
    const auto parked = join(classic_member());
    call(full_request({"a"}));
    EXPECT_EQ(join_error(parked), ErrorCode::rebalance_in_progress);
    EXPECT_EQ(consumers().members().size(), 3);
}

TEST_F(Migration, AnUpgradeThatIsNotWrittenIsUndone) {
    const auto old = classic_group();
    const auto request = send(full_request({"a"}));
    persist(ErrorCode::not_enough_replicas);
    EXPECT_EQ(response_to<Response>(request).error_code, ErrorCode::coordinator_not_available);
    EXPECT_EQ(heartbeat(old, 1), ErrorCode::none);
    EXPECT_EQ(group().state(), State::stable);
}

TEST_F(Migration, ClassicMembersNeedAProtocolInCommon) {
    Client a{"a"};
    mixed_group(a);
    auto other = classic_member();
    other.protocols = {"roundrobin"};
    EXPECT_EQ(join_error(join(other)), ErrorCode::inconsistent_group_protocol);
    other.protocols.emplace_back("range");
    other.version = 9;
    EXPECT_EQ(join_error(join(other)), ErrorCode::member_id_required);
}

TEST_F(Migration, AClassicMemberGetsItsIdBeforeItsSubscriptionIsRead) {
    Client a{"a"};
    converge({&a});
    auto member = classic_member();
    member.version = 9;
    member.metadata = "";
    EXPECT_EQ(join_error(join(member)), ErrorCode::member_id_required);
    member.member = "given";
    const auto rejected = join(member);
    EXPECT_EQ(join_error(rejected), ErrorCode::inconsistent_group_protocol);
    EXPECT_EQ(joined(rejected).member_id, "");
}

TEST_F(Migration, AnAssignmentHasTheVersionOfTheSubscription) {
    Client a{"a"};
    converge({&a});
    auto member = classic_member();
    member.metadata[1] = 1;
    member.metadata.append(4, '\0');  // version 1 adds the owned partitions
    const auto request = join(member);
    persist_all();
    const auto& response = joined(request);
    const auto synced = sync(response.member_id, response.generation_id);
    EXPECT_THAT(text(response_to<kafka::SyncGroupResponse>(synced).assignment),
                testing::StartsWith(member.metadata.substr(0, 2)));
}

TEST_F(Migration, ADowngradeRebalancesAlsoAfterAFailover) {
    Client a{"a"};
    const auto old = mixed_group(a);
    depart(a);
    ASSERT_NE(groups.find_classic("g"), nullptr);
    EXPECT_EQ(heartbeat(old, 2), ErrorCode::rebalance_in_progress);
    fail_over();
    EXPECT_EQ(heartbeat(old, 2), ErrorCode::rebalance_in_progress);
    EXPECT_EQ(joined(join(classic_member(old))).generation_id, 3);
}

TEST_F(Migration, AClassicGroupsRecordsWaitForTheDowngrade) {
    Client a{"a"};
    const auto old = mixed_group(a);
    a.epoch = consumer::leave_epoch;
    send(bare_request(a));
    const auto request = ++last;
    take(groups.leave(now(), {.group_id = "g", .member_id = old}, request, 2));
    EXPECT_EQ(writes.size(), 1);
    persist(ErrorCode::not_enough_replicas);
    EXPECT_TRUE(writes.empty());
    EXPECT_EQ(response_to<kafka::LeaveGroupResponse>(request).error_code,
              ErrorCode::coordinator_not_available);
    EXPECT_EQ(consumers().members().size(), 2);
    expect_memory_is_log();
}

TEST_F(Migration, AStaticMemberThatReturnsAsClassicCausesNoRebalance) {
    Client a{"a", "i"};
    const auto old = mixed_group(a);
    depart(a, consumer::away_epoch);
    EXPECT_EQ(rejoin(classic_member("", "i")), 2);
    ASSERT_NE(groups.find_classic("g"), nullptr);
    EXPECT_EQ(heartbeat(old, 2), ErrorCode::none);
}

TEST_F(Migration, WithoutADowngradeClassicMembersStillGetTheirTarget) {
    settings().may_downgrade = false;
    Client a{"a"};
    const auto old = mixed_group(a);
    settings().membership.assignment_interval_ms = 1'000;
    depart(a);
    EXPECT_EQ(heartbeat(old, 2), ErrorCode::none);
    pass(1'000);
    const auto request = ++last;
    take(groups.heartbeat(now(), {.group_id = "g", .generation_id = 2, .member_id = old}, request));
    persist_all();
    EXPECT_EQ(response_to<kafka::HeartbeatResponse>(request).error_code,
              ErrorCode::rebalance_in_progress);
    EXPECT_EQ(rejoin(classic_member(old)), 4);
}

TEST_F(Migration, AnEmptyGroupChangesItsTypeAndKeepsItsOffsets) {
    commit("", -1);
    Client a{"a"};
    converge({&a});
    depart(a);
    const auto request = join(classic_member());
    persist_all();
    pass(3'000);
    EXPECT_EQ(joined(request).generation_id, 1);
    const auto other = replayed(log);
    EXPECT_NE(other.find_classic("g"), nullptr);
    EXPECT_TRUE(other.offsets().any_of("g"));
}

}  // namespace
}  // namespace groups
