#include "services/groups/streams/group.h"

#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

using streams::StatusCode;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using TaskLists = std::vector<kafka::StreamsTaskIds>;

/// One subtopology with a store reads topic "t", which has four partitions.
class StreamsGroupTest : public ConsumerGroupTest {
  protected:
    /// It is a process of its own, and follows each response at once.
    struct Thread {
        std::string id;
        int32_t epoch = 0, endpoint_epoch = -1;
        TaskLists active = {}, standby = {};
    };

    StreamsGroupTest() {
        cluster.set_topic("log", 4);
        options() = {.membership = {.assignment_interval_ms = 0}, .initial_rebalance_delay_ms = 0};
    }
    config::StreamsGroupSettings& options() { return cluster.change_streams_settings(); }

    streams::Group::Request request_of(const Thread& thread) const {
        streams::Group::Request request{.group_id = "g",
                                        .member_id = thread.id,
                                        .member_epoch = thread.epoch,
                                        .endpoint_information_epoch = thread.endpoint_epoch,
                                        .active_tasks = thread.active,
                                        .standby_tasks = thread.standby,
                                        .warmup_tasks = TaskLists()};
        if (thread.epoch != 0) return request;
        request.rebalance_timeout_ms = 30'000;
        request.topology = topology;
        request.process_id = thread.id;
        request.user_endpoint = {thread.id, 80};
        return request;
    }
    streams::Group::Response response_of(const streams::Group::Request& request) {
        take(groups.streams_heartbeat(now(), request, {++last, 1, "client", "/h", ""}));
        persist_all();
        return response_to<streams::HeartbeatResult>(last).response;
    }
    streams::Group::Response step(Thread& thread) {
        auto response = response_of(request_of(thread));
        EXPECT_EQ(response.error_code, ErrorCode::none) << response.error_message.value_or("");
        thread = {thread.id, response.member_epoch, response.endpoint_information_epoch,
                  response.active_tasks.value_or(thread.active),
                  response.standby_tasks.value_or(thread.standby)};
        return response;
    }
    void settle(std::initializer_list<Thread*> threads) {
        for (int round = 0; round < 4; ++round)
            for (Thread* thread : threads) step(*thread);
        ASSERT_EQ(groups.find("g")->state_name(), "Stable");
    }
    std::vector<StatusCode> status_after_step(Thread& thread) {
        std::vector<StatusCode> codes;
        for (const auto& status : step(thread).status.value_or(std::vector<streams::Status>()))
            codes.push_back(status.status_code);
        return codes;
    }
    void stop(const Thread& thread) {
        response_of({.group_id = "g", .member_id = thread.id, .member_epoch = -1});
    }

    kafka::StreamsTopology topology{1,
                                    {{.subtopology_id = "0",
                                      .source_topics = {"t"},
                                      .state_changelog_topics = {{.name = "log"}}}}};
    Thread a{"a"}, b{"b"};
};

TEST_F(StreamsGroupTest, TheFirstAssignmentWaitsForMoreMembers) {
    options().initial_rebalance_delay_ms = 3000;
    EXPECT_THAT(status_after_step(a), ElementsAre(StatusCode::assignment_delayed));
    EXPECT_EQ(a.epoch, 1);
    pass(2999);
    EXPECT_THAT(status_after_step(b), ElementsAre(StatusCode::assignment_delayed));
    pass(1);
    EXPECT_THAT(status_after_step(a), IsEmpty());
    EXPECT_THAT(a.active.at(0).partitions, SizeIs(2));
}

TEST_F(StreamsGroupTest, StandbysFollowTheGroupsOption) {
    settle({&a, &b});
    EXPECT_THAT(a.standby, IsEmpty());
    options().standby_replicas = 2;
    settle({&a, &b});
    EXPECT_EQ(a.standby, b.active);
    EXPECT_EQ(b.standby, a.active);
    EXPECT_EQ(step(a).active_tasks, std::nullopt) << "nothing has changed";
}

TEST_F(StreamsGroupTest, TasksWhoseResponseWasLostAreSentAgain) {
    settle({&a});
    step(b);
    step(a);
    step(a);  // it has let go of b's tasks
    const auto lost = response_of(request_of(b));
    ASSERT_EQ(lost.member_epoch, b.epoch);
    ASSERT_THAT(lost.active_tasks.value_or(TaskLists()), SizeIs(1));
    EXPECT_EQ(step(b).active_tasks, lost.active_tasks);
}

TEST_F(StreamsGroupTest, MissedTasksAreSentAgainInALaterEpoch) {
    settle({&a});
    step(b);
    step(a);
    step(a);
    const auto lost = response_of(request_of(b));
    auto join = request_of({.id = a.id});
    join.user_endpoint->port = 81;
    response_of(join);
    const auto next = response_of({.group_id = "g", .member_id = b.id, .member_epoch = b.epoch});
    ASSERT_GT(next.member_epoch, b.epoch);
    ASSERT_EQ(next.active_tasks, std::nullopt);
    b.epoch = next.member_epoch;
    EXPECT_EQ(step(b).active_tasks, lost.active_tasks);
}

TEST_F(StreamsGroupTest, TheLogSaysWhyAGroupIsNotReady) {
    cluster.delete_topic("t");
    step(a);
    ASSERT_EQ(events.back().kind, GroupEvent::stable);
    EXPECT_EQ(events.back().reason, "Source topics t are missing.");
}

TEST_F(StreamsGroupTest, AMissingSourceTopicGetsTheWholeHeartbeatInterval) {
    options().initial_rebalance_delay_ms = 500;
    EXPECT_EQ(step(a).heartbeat_interval_ms, 500);
    cluster.delete_topic("t");
    EXPECT_EQ(step(a).heartbeat_interval_ms, options().membership.heartbeat_interval_ms);
}

TEST_F(StreamsGroupTest, EndpointsAreSentWhenTheyChangeButNotAfterAFailover) {
    settle({&a, &b});
    fail_over();
    EXPECT_EQ(step(a).partitions_by_user_endpoint, std::nullopt);
    stop(b);
    const std::vector<streams::Group::Response::EndpointToPartitions> all{
        {{"a", 80}, {{"t", {0, 1, 2, 3}}}, {}}};
    EXPECT_EQ(step(a).partitions_by_user_endpoint, all);
}

TEST_F(StreamsGroupTest, AShutdownHoldsUntilTheGroupIsEmpty) {
    settle({&a, &b});
    response_of(
        {.group_id = "g", .member_id = "b", .member_epoch = -1, .shutdown_application = true});
    EXPECT_THAT(status_after_step(a), ElementsAre(StatusCode::shutdown_application));
    stop(a);
    Thread next{"c"};
    EXPECT_THAT(status_after_step(next), IsEmpty());
}

TEST_F(StreamsGroupTest, AnotherTopologyIsRejectedUnlessItIsOlder) {
    step(a);
    const size_t written = log.size();
    topology.subtopologies[0].state_changelog_topics.clear();
    EXPECT_EQ(response_of(request_of(b)).error_code, ErrorCode::invalid_request);
    EXPECT_EQ(log.size(), written);
    topology.epoch = 0;
    EXPECT_THAT(status_after_step(b), ElementsAre(StatusCode::stale_topology));
}

TEST_F(StreamsGroupTest, AnOlderEpochMayCommitTheTasksThatItStillHas) {
    step(a);
    const int32_t first_epoch = a.epoch;
    settle({&a, &b});
    const auto commit_error = [&](const Thread& owner) {
        const kafka::TxnOffsetCommitRequest request{
            .group_id = "g",
            .generation_id_or_member_epoch = first_epoch,
            .member_id = "a",
            .topics = {{.name = "t",
                        .partitions = {{.partition_index = owner.active.at(0).partitions.at(0)}}}}};
        return groups.find("g")->check_commit(request, 5);
    };
    EXPECT_EQ(commit_error(a), ErrorCode::none);
    EXPECT_EQ(commit_error(b), ErrorCode::illegal_generation);
}

TEST_F(StreamsGroupTest, OnlyAnEmptyGroupChangesItsProtocol) {
    step(a);
    EXPECT_TRUE(groups.find("g")->subscribed_to("t"));
    EXPECT_EQ(joined(join({.version = 3})).error_code, ErrorCode::inconsistent_group_protocol);
    stop(a);
    EXPECT_FALSE(groups.find("g")->subscribed_to("t"));
    join({.version = 3});
    persist_all();
    EXPECT_EQ(groups.find("g")->type_name(), "classic");
    EXPECT_EQ(replayed(log).find_streams("g"), nullptr);
    EXPECT_EQ(response_of(request_of(b)).error_code, ErrorCode::group_id_not_found);
}

}  // namespace
}  // namespace groups
