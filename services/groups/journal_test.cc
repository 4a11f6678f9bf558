#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

using Journal = ConsumerGroupTest;

TEST_F(Journal, ChangesShareTheWriteAfterTheOneInFlight) {
    const auto a = send(full_request({"a"}));
    const auto b = send(full_request({"b"}));
    const auto c = send(full_request({"c"}));
    ASSERT_EQ(writes.size(), 1);
    persist();
    EXPECT_TRUE(answered(a));
    EXPECT_FALSE(answered(b));
    persist();
    EXPECT_TRUE(answered(b) && answered(c));
    EXPECT_FALSE(groups.is_writing("g"));
    expect_memory_is_log();
}

TEST_F(Journal, AFailedWriteUndoesAllLaterChanges) {
    Client a{"a"};
    converge({&a});
    events.clear();
    const std::vector requests{send(full_request({"b"})), send(full_request(a)),
                               send(bare_request(a))};
    persist(ErrorCode::not_enough_replicas);
    for (const auto request : requests)
        EXPECT_EQ(response_to<Response>(request).error_code, ErrorCode::coordinator_not_available);
    EXPECT_TRUE(writes.empty() && events.empty());
    expect_memory_is_log();
    run(40, {&a});
    EXPECT_EQ(a.owned.size(), 4);
}

TEST_F(Journal, AGroupWhoseFirstWriteFailsDoesNotExist) {
    send(full_request({"a"}));
    persist(ErrorCode::not_enough_replicas);
    EXPECT_EQ(groups.size(), 0);
}

TEST_F(Journal, AnExpiryThatIsNotWrittenIsRepeated) {
    Client a{"a"};
    converge({&a});
    pass(45'000);
    persist(ErrorCode::not_enough_replicas);
    EXPECT_FALSE(consumers().is_empty());
    run(45, {});
    EXPECT_TRUE(consumers().is_empty());
}

TEST_F(Journal, AChangeThatExceedsABatchIsRejected) {
    Client a{"a"}, b{.id = "b", .topics = {"t", std::string(2'000, 'x')}};
    converge({&a});
    config.max_batch_bytes = 2'000;
    const auto response = beat(b);
    EXPECT_EQ(response.error_code, ErrorCode::unknown_server_error);
    EXPECT_THAT(response.error_message.value_or(""), testing::HasSubstr("message.max.bytes"));
    EXPECT_EQ(events.back().kind, GroupEvent::too_large);
    expect_memory_is_log();
}

TEST_F(Journal, ManyExpiriesAreSplitIntoBatches) {
    for (int i = 0; i < 30; ++i) call(full_request({std::to_string(i)}));
    config.max_batch_bytes = 2'000;
    pass(45'000);
    for (; !writes.empty(); persist()) EXPECT_LE(size_of(writes.front().records), 2'000);
    EXPECT_TRUE(consumers().is_empty());
}

TEST_F(Journal, NoSessionExpiresWhileAWriteIsOverdue) {
    Client a{"a"};
    converge({&a});
    const auto join = send(full_request({"b"}));
    take(groups.overdue(now(), writes.at(0).id));
    EXPECT_EQ(response_to<Response>(join).error_code, ErrorCode::coordinator_not_available);
    pass(60'000);
    EXPECT_EQ(response_to<Response>(send(bare_request(a))).error_code,
              ErrorCode::coordinator_not_available);
    persist();
    pass(44'000);
    EXPECT_EQ(consumers().members().size(), 2);
}

TEST_F(Journal, HeldResponsesFailWhenTheCoordinatorLeaves) {
    const auto request = send(full_request({"a"}));
    take(groups.end(now(), ErrorCode::not_coordinator));
    EXPECT_EQ(response_to<Response>(request), Response{.error_code = ErrorCode::not_coordinator});
}

TEST_F(Journal, ALogThatIsCompactedUpToAnyRecordReplaysTheSame) {
    Client a{"a", "i"}, b{.id = "b", .pattern = "t.*"}, c{"c"}, next{"next", "i"};
    converge({&a, &b, &c});
    depart(a, consumer::away_epoch);
    depart(c);
    converge({&next, &b});
    for (size_t cleaned = 0; cleaned <= log.size(); ++cleaned) {
        std::map<base::Bytes, size_t> newest;
        for (size_t i = 0; i < cleaned; ++i) newest[log[i].key] = i;
        std::vector<Record> left;
        for (size_t i = 0; i < log.size(); ++i)
            if (i >= cleaned || newest[log[i].key] == i) left.push_back(log[i]);
        EXPECT_EQ(replayed(left).find_consumer("g")->records(), consumers().records()) << cleaned;
    }
}

}  // namespace
}  // namespace groups
