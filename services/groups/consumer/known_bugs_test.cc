// The scenarios of bugs that Apache Kafka's group coordinator has had, named by their KAFKA-
// number.
#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

class KnownBugs : public MixedGroupTest {};

TEST_F(KnownBugs, Kafka19974_UnsubscribingWhileRevokingReleasesNothing) {
    Client a{"a"}, b{"b"};
    beat(a);
    beat(b);
    const auto all = full_request(a);
    ASSERT_EQ(partition_set(call(all).assignment.value().topic_partitions).size(), 2);

    auto unsubscribed = all;
    unsubscribed.subscribed_topic_names.emplace();
    const auto response = call(unsubscribed);
    EXPECT_EQ(response.member_epoch, a.epoch);
    EXPECT_THAT(response.assignment.value().topic_partitions, testing::IsEmpty());
    beat(b);
    EXPECT_THAT(b.owned, testing::IsEmpty());

    a.topics.clear();
    a.owned.clear();
    converge({&a, &b});
    EXPECT_EQ(b.owned.size(), 4);
}

TEST_F(KnownBugs, Kafka19233_AFencedMemberRejoinsWithEpochZero) {
    for (const auto& instance : {std::optional<std::string>(), std::optional<std::string>("i")}) {
        Client a{"a", instance};
        beat(a);
        a.epoch += 5;
        ASSERT_EQ(beat(a).error_code, ErrorCode::fenced_member_epoch);
        a = {"a", instance};
        EXPECT_EQ(beat(a).error_code, ErrorCode::none);
        EXPECT_EQ(a.owned.size(), 4);
        depart(a);
    }
}

TEST_F(KnownBugs, Kafka20634_NoResponseSucceedsForRecordsThatWereCut) {
    const auto cut = send(full_request({"a"}));
    const auto cut_write = writes.at(0).id;
    take(groups.end(now(), ErrorCode::not_coordinator));
    EXPECT_EQ(response_to<Response>(cut).error_code, ErrorCode::not_coordinator);

    // The next coordinator commits other records in the same place.
    fail_over();
    Client b{"b"};
    const auto request = send(full_request(b));
    ASSERT_EQ(writes.at(0).id, cut_write);
    persist_all();
    EXPECT_EQ(response_to<Response>(request).error_code, ErrorCode::none);
    EXPECT_THAT(consumers().members(), testing::ElementsAre(testing::Key("b")));
}

TEST_F(KnownBugs, Kafka20845_ADowngradeThatExceedsABatchLeavesMemoryAsTheLog) {
    Client a{"a"};
    const auto classic = mixed_group(a);
    config.max_batch_bytes = 400;
    EXPECT_EQ(depart(a), ErrorCode::none);
    ASSERT_NE(groups.find_consumer("g"), nullptr);
    expect_memory_is_log();
    config.max_batch_bytes = Config().max_batch_bytes;
    EXPECT_EQ(rejoin(classic_member(classic)), 4);
}

TEST_F(KnownBugs, Kafka19760_ADowngradeThatTheLogRejectsLeavesMemoryAsTheLog) {
    Client a{"a"};
    const auto classic = mixed_group(a);
    auto leave = bare_request(a);
    leave.member_epoch = consumer::leave_epoch;
    const auto request = send(leave);
    ASSERT_NE(groups.find_classic("g"), nullptr);
    persist(ErrorCode::message_too_large);
    EXPECT_NE(response_to<Response>(request).error_code, ErrorCode::none);
    ASSERT_NE(groups.find_consumer("g"), nullptr);
    expect_memory_is_log();
    EXPECT_EQ(heartbeat(classic, a.epoch), ErrorCode::none);
    EXPECT_EQ(beat(a).error_code, ErrorCode::none);
}

/// The load reads the old beginning of the log, and then a part that the cleaner has just
/// compacted. It misses the record in which `a` released the partitions that it sees `b` get.
TEST_F(KnownBugs, Kafka19862_ALoadDuringCleaningEndsWithTheSameGroup) {
    Client a{"a"}, b{"b"};
    beat(a);
    const auto read_before_cleaning = log.size();
    converge({&a, &b});
    // Raises the epoch without moving a partition, and only `a` follows.
    call(full_request({.id = "idle", .topics = {"missing"}}));
    beat(a);
    const auto expected = consumers().records();

    std::vector<Record> seen;
    for (auto it = log.begin(); it != log.end(); ++it)
        if (seen.size() < read_before_cleaning ||
            std::ranges::find(it + 1, log.end(), it->key, &Record::key) == log.end())
            seen.push_back(*it);
    ASSERT_LT(seen.size(), log.size());
    log = seen;
    fail_over();
    EXPECT_EQ(consumers().records(), expected);

    Client c{"c"};
    beat(c);
    EXPECT_THAT(c.owned, testing::IsEmpty()) << "every partition is still held";
}

TEST_F(KnownBugs, Kafka19891_APatternThatMatchesNothingAnyMoreReleasesItsPartitions) {
    for (const auto* pattern : {"", "unmatched.*"}) {
        Client a{.id = "a", .topics = {}, .pattern = "t.*"}, b{"b"};
        converge({&a, &b});
        ASSERT_EQ(a.owned.size(), 2);
        a.pattern = pattern;
        converge({&a, &b});
        EXPECT_EQ(a.owned.size(), 0) << pattern;
        EXPECT_EQ(b.owned.size(), 4) << pattern;
        depart(a);
        depart(b);
    }
}

TEST_F(KnownBugs, Kafka20272_AClassicMemberDoesNotRejoinWhileTheTargetIsDelayed) {
    Client a{"a"};
    const auto classic = mixed_group(a);
    settings().membership.assignment_interval_ms = 5'000;
    Client b{"b"};
    beat(b);
    ASSERT_EQ(consumers().state_name(), "Assigning");
    EXPECT_EQ(heartbeat(classic, a.epoch), ErrorCode::none);
    EXPECT_EQ(rejoin(classic_member(classic)), 2);
    EXPECT_EQ(heartbeat(classic, a.epoch), ErrorCode::none);

    pass(5'000);
    beat(b);
    EXPECT_EQ(heartbeat(classic, a.epoch), ErrorCode::rebalance_in_progress);
}

TEST_F(KnownBugs, Kafka20273_ADowngradeWhileTheTargetIsDelayedRebalances) {
    Client a{"a", "instance"};
    const auto classic = mixed_group(a);
    settings().membership.assignment_interval_ms = 5'000;
    cluster.set_topic("t", 6);
    beat(a);
    ASSERT_EQ(consumers().state_name(), "Assigning");

    join(classic_member("", "instance"));
    persist_all();
    ASSERT_NE(groups.find_classic("g"), nullptr);
    EXPECT_EQ(heartbeat(classic, a.epoch), ErrorCode::rebalance_in_progress);
}

TEST_F(KnownBugs, Kafka21303_AClassicMemberKeepsItsOwnSessionTimeoutAfterAFailover) {
    Client a{"a"};
    auto classic = classic_member(mixed_group(a));
    classic.session_timeout_ms = 300'000;
    rejoin(classic);
    fail_over();
    run(299, {&a});
    EXPECT_TRUE(consumers().members().contains(classic.member));
    run(1, {&a});
    EXPECT_FALSE(consumers().members().contains(classic.member));
}

TEST_F(KnownBugs, Kafka20747_AStaticMemberReturnsToAFullGroup) {
    settings().membership.max_size = 2;
    Client a{"a", "instance"}, b{"b"};
    converge({&a, &b});
    depart(a, consumer::away_epoch);
    EXPECT_EQ(call(full_request({"c"})).error_code, ErrorCode::group_max_size_reached);
    Client again{"again", "instance"};
    EXPECT_EQ(beat(again).error_code, ErrorCode::none);
    EXPECT_EQ(again.owned, a.owned);

    const auto classic = join(classic_member("", "instance"));
    persist_all();
    EXPECT_EQ(join_error(classic), ErrorCode::none);
    EXPECT_EQ(consumers().members().size(), 2);
}

TEST_F(KnownBugs, Kafka20601_AnInstanceHasOneMemberAlsoWhileTheTargetChanges) {
    Client a{"a", "instance"}, b{"b"};
    converge({&a, &b});
    depart(a, consumer::away_epoch);
    cluster.set_topic("t", 6);
    Client again{"again", "instance"};
    converge({&again, &b});
    EXPECT_THAT(consumers().members(),
                testing::ElementsAre(testing::Key("again"), testing::Key("b")));
    EXPECT_EQ(again.owned.size(), 3);
    EXPECT_EQ(beat(a).error_code, ErrorCode::fenced_instance_id);
    expect_memory_is_log();
}

}  // namespace
}  // namespace groups
