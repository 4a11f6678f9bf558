#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

using ConsumerMembership = ConsumerGroupTest;

TEST_F(ConsumerMembership, AJoinCompletesOnceItsRecordsAreCommitted) {
    const auto request = send(full_request({"a"}));
    EXPECT_FALSE(answered(request));
    EXPECT_THAT(events, IsEmpty());
    ASSERT_THAT(writes, SizeIs(1));
    persist();
    EXPECT_EQ(response_to<Response>(request).member_epoch, 2);
    std::vector<int> types;
    for (const auto& record : log) types.push_back(static_cast<int>(record.key[1]));
    EXPECT_THAT(types, ElementsAre(5, 3, 7, 6, 8));
    ASSERT_THAT(events, SizeIs(2));
    EXPECT_EQ(events[0].reason, "member a joined");
    EXPECT_EQ(events[1].kind, GroupEvent::stable);
}

TEST_F(ConsumerMembership, AStableMembersHeartbeatWritesNothing) {
    Client a{"a"};
    converge({&a});
    cluster.set_topic("other", 1);
    const auto response = response_to<Response>(send(bare_request(a)));
    EXPECT_EQ(response,
              (Response{.member_id = "a", .member_epoch = 2, .heartbeat_interval_ms = 5000}));
    EXPECT_TRUE(response_to<Response>(send(full_request(a))).assignment);
    EXPECT_THAT(writes, IsEmpty());
}

TEST_F(ConsumerMembership, APartitionMovesOnlyAfterItsOwnerHasRevokedIt) {
    Client a{"a"}, b{"b"};
    converge({&a});
    beat(b);
    EXPECT_THAT(b.owned, IsEmpty());
    beat(a);
    EXPECT_THAT(a.owned, SizeIs(2));
    EXPECT_EQ(a.epoch, 2);
    call(bare_request(a));  // reports nothing, so it has revoked nothing
    beat(b);
    EXPECT_THAT(b.owned, IsEmpty());

    const auto described = groups.consumer_describe("g");
    EXPECT_EQ(described.group_state, "Reconciling");
    EXPECT_THAT(described.members[0].assignment.topic_partitions.at(0).partitions, SizeIs(4));
    EXPECT_EQ(described.members[1].target_assignment.topic_partitions.at(0).topic_name, "t");

    beat(a);
    beat(b);
    EXPECT_EQ(a.epoch, 3);
    EXPECT_THAT(b.owned, SizeIs(2));
    EXPECT_EQ(consumers().state_name(), "Stable");
}

TEST_F(ConsumerMembership, AWaitingMemberHeartbeatsSoonAndThenLessOften) {
    Client a{"a"}, b{"b"};
    converge({&a});
    EXPECT_EQ(beat(b).heartbeat_interval_ms, 100);
    pass(8'000);
    EXPECT_EQ(beat(b).heartbeat_interval_ms, 1'000);
    converge({&a, &b});
    pass(5'000);
    EXPECT_EQ(beat(b).heartbeat_interval_ms, 5'000);
}

TEST_F(ConsumerMembership, ShortHeartbeatIntervalsCanBeSwitchedOff) {
    config.short_heartbeat_intervals = false;
    Client a{"a"}, b{"b"};
    converge({&a});
    EXPECT_EQ(beat(b).heartbeat_interval_ms, 5'000);
}

TEST_F(ConsumerMembership, MembersThatWaitedTogetherDoNotHeartbeatTogether) {
    cluster.set_topic("t", 40);
    std::vector<Client> clients(40);
    for (size_t i = 0; i < clients.size(); ++i) clients[i].id = "member-" + std::to_string(i);
    for (int round = 0; round < 4; ++round)
        for (auto& client : clients) beat(client);
    ASSERT_EQ(consumers().state_name(), "Stable");
    std::set<int32_t> seconds;
    for (auto& client : clients) seconds.insert(beat(client).heartbeat_interval_ms / 1'000);
    EXPECT_THAT(seconds, testing::IsSupersetOf({0, 1, 2, 3, 4}));
}

TEST_F(ConsumerMembership, PartitionsAreTakenFromTheMemberThatIsDueFirst) {
    for (const bool a_is_first : {true, false}) {
        Client a{"a"}, b{"b"}, c{"c"};
        converge({&a, &b});
        pass(5'000);
        beat(a_is_first ? a : b);
        pass(2'000);
        beat(a_is_first ? b : a);
        beat(c);
        EXPECT_THAT(consumers().members().at("a").target.partitions, SizeIs(a_is_first ? 1 : 2));
        for (const auto& client : {a, b, c}) depart(client);
    }
}

TEST_F(ConsumerMembership, TheTargetWaitsForTheAssignmentInterval) {
    settings().membership.assignment_interval_ms = 1'000;
    Client a{"a"}, b{"b"};
    converge({&a});
    pass(300);
    EXPECT_EQ(beat(b).heartbeat_interval_ms, 700);
    EXPECT_EQ(consumers().state_name(), "Assigning");
    pass(700);
    converge({&a, &b});
}

TEST_F(ConsumerMembership, OnlyALostResponseExcusesAnOldEpoch) {
    Client a{"a"}, b{"b"};
    converge({&a, &b});
    depart(b);
    call(full_request(a));
    EXPECT_EQ(call(bare_request(a)).error_code, ErrorCode::fenced_member_epoch);
    EXPECT_EQ(beat(a).error_code, ErrorCode::none);
    EXPECT_THAT(a.owned, SizeIs(4));
    for (const int32_t epoch : {1, a.epoch + 1}) {
        a.epoch = epoch;
        EXPECT_EQ(beat(a).error_code, ErrorCode::fenced_member_epoch);
    }
    EXPECT_EQ(beat(b).error_code, ErrorCode::unknown_member_id);
}

TEST_F(ConsumerMembership, InvalidHeartbeatsCreateNothing) {
    const auto error = [&](auto change) {
        auto request = full_request({"a"});
        change(request);
        return call(request).error_code;
    };
    constexpr auto invalid = ErrorCode::invalid_request;
    EXPECT_EQ(error([](Request& r) { r.member_id = ""; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.group_id = ""; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.instance_id = ""; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.rack_id = ""; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.rebalance_timeout_ms = -1; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.topic_partitions.reset(); }), invalid);
    EXPECT_EQ(error([](Request& r) { r.subscribed_topic_names.reset(); }), invalid);
    EXPECT_EQ(error([](Request& r) { r.member_epoch = -2; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.member_epoch = -3; }), invalid);
    EXPECT_EQ(error([](Request& r) { r.member_epoch = 1; }), ErrorCode::group_id_not_found);
    EXPECT_EQ(error([](Request& r) { r.server_assignor = "x"; }), ErrorCode::unsupported_assignor);
    for (const auto& pattern :
         {std::string("("), std::string(25'000, 'a'), std::string("(?i)\\pL{900}")})
        EXPECT_EQ(error([&](Request& r) { r.subscribed_topic_regex = pattern; }),
                  ErrorCode::invalid_regular_expression);
    EXPECT_EQ(groups.size(), 0);
    EXPECT_THAT(log, IsEmpty());
}

TEST_F(ConsumerMembership, MembersSubscriptionsAndGroupsAreBounded) {
    Client a{"a"}, b{"b"};
    converge({&a});
    settings().membership.max_size = 1;
    EXPECT_THAT(beat(b).error_message.value_or(""), HasSubstr("group.consumer.max.size"));
    config.group_metadata_max_bytes = 2'000;
    a.topics.emplace_back(2'000, 'x');
    EXPECT_EQ(beat(a).error_code, ErrorCode::group_max_size_reached);
    config.max_groups = 1;
    auto request = full_request(b);
    request.group_id = "other";
    EXPECT_EQ(call(request).error_code, ErrorCode::group_max_size_reached);
}

TEST_F(ConsumerMembership, OnlyNewGroupsWaitWhileMemoryIsShort) {
    Client a{"a"}, b{"b"};
    converge({&a});
    is_short_of_memory = true;
    converge({&a, &b});
    EXPECT_THAT(b.owned, SizeIs(2));

    auto heartbeat = full_request(Client{"c"});
    heartbeat.group_id = "other";
    EXPECT_EQ(call(heartbeat).error_code, ErrorCode::coordinator_not_available);
    is_short_of_memory = false;
    EXPECT_EQ(call(heartbeat).error_code, ErrorCode::none);
}

TEST_F(ConsumerMembership, ASilentMemberIsRemovedAfterItsSession) {
    Client a{"a"}, b{"b"};
    converge({&a, &b});
    run(44, {&a});
    EXPECT_THAT(a.owned, SizeIs(2));
    run(1, {&a});
    EXPECT_THAT(a.owned, SizeIs(4));
}

TEST_F(ConsumerMembership, AGrpcMemberHasAShorterSession) {
    Client a{"a"}, b{"grpc:b"};
    converge({&a, &b});
    run(9, {&a});
    EXPECT_THAT(a.owned, SizeIs(2));
    run(1, {&a});
    EXPECT_THAT(a.owned, SizeIs(4));
}

TEST_F(ConsumerMembership, AMemberThatDoesNotRevokeIsRemovedAlsoAfterAFailover) {
    Client a{"a"}, b{"b"};
    converge({&a});
    beat(b);
    call(bare_request(a));
    pass(20'000);
    fail_over();
    run(29, {&b});
    EXPECT_THAT(b.owned, IsEmpty());
    run(1, {&b});
    EXPECT_THAT(b.owned, SizeIs(4));
}

TEST_F(ConsumerMembership, AStaticMemberReturnsWithoutARebalance) {
    Client a{"a", "i"}, b{"b"}, next{"next", "i"};
    converge({&a, &b});
    EXPECT_EQ(beat(next).error_code, ErrorCode::unreleased_instance_id);
    EXPECT_EQ(depart(a, consumer::away_epoch), ErrorCode::none);
    run(40, {&b});
    converge({&next, &b});
    EXPECT_EQ(next.owned, a.owned);
    EXPECT_EQ(next.epoch, a.epoch);
    EXPECT_EQ(beat(a).error_code, ErrorCode::fenced_instance_id);
    expect_memory_is_log();
}

TEST_F(ConsumerMembership, TheAssignmentFollowsItsTopics) {
    Client a{"a"};
    converge({&a});
    cluster.set_topic("t", 6);
    beat(a);
    EXPECT_THAT(a.owned, SizeIs(6));
    cluster.set_topic("t", 6, 1);
    EXPECT_EQ(beat(a).member_epoch, 4);
    cluster.delete_topic("t");
    const auto successor = cluster.set_topic("t", 1);
    converge({&a});
    EXPECT_THAT(a.owned, ElementsAre(base::TopicPartition{successor, 0}));
}

TEST_F(ConsumerMembership, MostMembersChooseTheAssignor) {
    auto request = full_request({"a"});
    request.server_assignor = "range";
    call(request);
    EXPECT_EQ(groups.consumer_describe("g").assignor_name, "range");
    call(full_request({"a"}));
    EXPECT_EQ(groups.consumer_describe("g").assignor_name, "uniform");
}

TEST_F(ConsumerMembership, StaticMembersThatReturnWithAnotherAssignorAreReassigned) {
    cluster.set_topic("x", 3);
    cluster.set_topic("y", 3);
    Client a{"a", "i", {"x", "y"}, {}, nullptr, "uniform"};
    Client b{"b", "j", {"x", "y"}, {}, nullptr, "uniform"};
    converge({&a, &b});
    const int32_t epoch = consumers().epoch();
    const auto restart_with_range = [&](Client& client) {
        depart(client, consumer::away_epoch);
        client = {client.id + "2", client.instance, client.topics, {}, nullptr, "range"};
        converge({&a, &b});
    };
    restart_with_range(a);
    EXPECT_EQ(consumers().epoch(), epoch) << "one of two is no majority";
    EXPECT_THAT(a.owned, SizeIs(3));
    restart_with_range(b);
    EXPECT_EQ(consumers().epoch(), epoch + 1);
    EXPECT_THAT(a.owned, SizeIs(4));
    EXPECT_THAT(b.owned, SizeIs(2));
    expect_memory_is_log();
}

TEST_F(ConsumerMembership, APatternMatchesWholeNamesThatTheMemberMayDescribe) {
    for (const auto* name : {"a1", "a2", "xa1"}) cluster.set_topic(name, 1);
    Client a{.id = "a", .topics = {}, .pattern = "a.", .may_describe = [](std::string_view name) {
                 return name != "a2";
             }};
    converge({&a});
    EXPECT_THAT(consumers().patterns().at("a.").topics, ElementsAre("a1"));
    cluster.set_topic("a3", 1);
    run(9, {&a});
    EXPECT_THAT(a.owned, SizeIs(1));
    run(1, {&a});
    EXPECT_THAT(a.owned, SizeIs(2));
    a.may_describe = nullptr;
    run(600, {&a});
    EXPECT_THAT(a.owned, SizeIs(3));
    depart(a);
    EXPECT_THAT(consumers().patterns(), IsEmpty());
}

TEST_F(ConsumerMembership, APatternOverManyTopicsIsResolvedInSteps) {
    for (int i = 0; i < 3'000; ++i) cluster.set_topic("n" + std::to_string(i), 1);
    Client a{.id = "a", .topics = {}, .pattern = "n.*999"};
    EXPECT_EQ(beat(a).heartbeat_interval_ms, 100);
    EXPECT_EQ(a.epoch, 1);
    pass(100);
    converge({&a});
    EXPECT_THAT(a.owned, SizeIs(3));
}

TEST_F(ConsumerMembership, ItIsListedAndDescribedAsAConsumerGroup) {
    Client a{"a"};
    converge({&a});
    EXPECT_THAT(groups.list({.types_filter = {"classic"}}), IsEmpty());
    EXPECT_THAT(groups.list({.states_filter = {"stable"}, .types_filter = {"Consumer"}}),
                SizeIs(1));
    EXPECT_EQ(groups.counts().at({"consumer", "Stable"}), 1);
    EXPECT_EQ(groups.describe("g", 5).group_state, "Dead");
    EXPECT_EQ(groups.describe("g", 6).error_message, "Group g is not a classic group.");
    EXPECT_EQ(groups.consumer_describe("x").error_code, ErrorCode::group_id_not_found);
}

TEST_F(ConsumerMembership, AGroupOfGrpcClientsCanBeDescribedAsAClassicOne) {
    const auto described = [this] { return groups.describe("g", 6, true); };
    Client a{"grpc:a"}, b{"grpc:b"}, of_kafka{"c"};
    converge({&a});
    EXPECT_EQ(groups.describe("g", 6).error_code, ErrorCode::group_id_not_found);
    const auto stable = described();
    EXPECT_EQ(stable.error_code, ErrorCode::none);
    EXPECT_EQ(stable.group_state, "Stable");
    EXPECT_EQ(stable.protocol_type, "consumer");
    ASSERT_THAT(stable.members, SizeIs(1));
    EXPECT_EQ(stable.members[0].member_metadata, kafka::subscription({"t"}));
    EXPECT_THAT(kafka::assigned_partitions(stable.members[0].member_assignment), SizeIs(4));

    beat(b);
    EXPECT_EQ(described().group_state, "CompletingRebalance");
    beat(of_kafka);
    EXPECT_EQ(described().error_code, ErrorCode::group_id_not_found);
    for (const auto* client : {&a, &b, &of_kafka}) depart(*client);
    EXPECT_EQ(described().group_state, "Empty");
}

}  // namespace
}  // namespace groups
