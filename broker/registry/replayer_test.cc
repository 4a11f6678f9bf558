#include "broker/registry/replayer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/registry/testing.h"
#include "common/kafka/records/builder.h"

namespace broker::schemas {
namespace {

class ReplayerTest : public testing::Test, protected FakeCluster {
  protected:
    using CaughtUp = base::Result<registry::Snapshot>;

    /// kUnknown until the replayer has responded.
    static std::shared_ptr<CaughtUp> catch_up(FakeBroker& broker) {
        auto out = std::make_shared<CaughtUp>();
        broker.replayer.catch_up([out](CaughtUp state) { *out = std::move(state); });
        return out;
    }
    /// kAborted once it has fallen back.
    static std::shared_ptr<CaughtUp> catch_up_or_fall_back(FakeBroker& broker) {
        auto out = std::make_shared<CaughtUp>();
        broker.replayer.catch_up(
            [out](CaughtUp state) { *out = std::move(state); },
            [out](const registry::Snapshot&) { *out = absl::AbortedError(""); });
        return out;
    }
    static size_t schemas_of(const FakeBroker& broker) {
        return broker.replayer.view().state->counts().schemas;
    }
};

TEST_F(ReplayerTest, CatchingUpWaitsForChangesOfOtherBrokers) {
    b.log.read_error = base::unavailable("cut");
    a.add(1);
    pass(100);
    const auto state = catch_up(b);
    pass(100);
    EXPECT_TRUE(absl::IsUnknown(state->status()));
    b.log.read_error = base::ok();
    pass(1000);
    ASSERT_TRUE(state->ok());
    EXPECT_EQ((**state)->counts().schemas, 1);
}

TEST_F(ReplayerTest, CallsDuringAQueryShareTheNextOne) {
    b.log.delay = std::chrono::milliseconds(100);
    const auto first = catch_up(b);
    pass(110);  // the leader has responded that the log is empty
    a.add(1);
    pass(30);
    const auto second = catch_up(b), third = catch_up(b);
    pass(500);
    ASSERT_TRUE(first->ok() && second->ok() && third->ok());
    EXPECT_EQ((**second)->counts().schemas, 1);
    EXPECT_EQ(b.log.end_queries, 2);
}

TEST_F(ReplayerTest, WithoutALeaderItFailsWithTheCauseAndKeepsItsState) {
    a.add(1);
    pass(100);
    b.log.read_error = b.log.end_error = base::unavailable("LEADER_NOT_AVAILABLE");
    const auto state = catch_up(b);
    pass(Replayer::kCatchUpTimeoutMs);
    EXPECT_TRUE(absl::IsDeadlineExceeded(state->status()));
    EXPECT_THAT(base::message(state->status()), testing::HasSubstr("LEADER_NOT_AVAILABLE"));
    EXPECT_EQ(schemas_of(b), 1);
}

TEST_F(ReplayerTest, FallsBackOnlyIfItIsLoadedAndTheLeaderDoesNotRespond) {
    c.log.read_error = c.log.end_error = base::unavailable("cut");
    pass(10);
    b.log.read_error = base::unavailable("cut");
    a.add(1);
    pass(100);
    a.log.end_error = base::unavailable("cut");
    const auto leaderless = catch_up_or_fall_back(a), strict = catch_up(a);
    const auto lagging = catch_up_or_fall_back(b), unloaded = catch_up_or_fall_back(c);
    pass(Replayer::kLeaderTimeoutMs - 10);
    EXPECT_TRUE(absl::IsUnknown(leaderless->status()));
    pass(Replayer::kCatchUpTimeoutMs);
    EXPECT_TRUE(absl::IsAborted(leaderless->status()));
    for (const auto& state : {strict, lagging, unloaded})
        EXPECT_TRUE(absl::IsDeadlineExceeded(state->status()));
}

TEST_F(ReplayerTest, AnErrorThatNeedsAnOperatorIsNotRetried) {
    a.log.end_error = base::precondition("another registry's topic");
    const auto state = catch_up(a);
    pass(5);
    EXPECT_EQ(state->status(), a.log.end_error);
}

TEST_F(ReplayerTest, StartsOverIfTheLogHasBecomeShorter) {
    a.add(1);
    a.add(2);
    pass(100);
    partition.batches.pop_back();
    pass(100);
    EXPECT_EQ(schemas_of(b), 1);
    EXPECT_TRUE(b.replayer.view().loaded);
}

TEST_F(ReplayerTest, StartsOverAfterAnUncleanElectionEvenIfTheLogHasGrownBack) {
    a.add(1);
    pass(100);
    b.log.read_error = base::unavailable("cut");
    pass(10);
    partition = {.batches = {}, .generation = 1};
    pass(100);
    a.add(2);
    pass(100);
    b.log.read_error = base::ok();
    pass(1100);
    EXPECT_EQ(b.replayer.view().state->find("s1", 1), nullptr);
    EXPECT_NE(b.replayer.view().state->find("s2", 1), nullptr);
}

TEST_F(ReplayerTest, DoesNotPassACorruptBatch) {
    b.log.read_error = base::unavailable("cut");
    a.add(1);
    a.add(2);
    pass(100);
    partition.batches.front().back() ^= std::byte{1};
    b.log.read_error = base::ok();
    pass(1100);
    EXPECT_EQ(b.replayer.view().end, 0);
    EXPECT_FALSE(b.replayer.view().loaded);
}

TEST_F(ReplayerTest, ReadsTheCompressedAndEmptyBatchesThatALinkCopies) {
    kafka::BatchBuilder compressed({.compression = {kafka::Codec::zstd}});
    compressed.add(1, R"({"keytype":"SCHEMA","subject":"copied","version":1,"magic":1})",
                   R"({"subject":"copied","version":1,"id":77,"schema":"\"int\""})");
    partition.batches.push_back(std::move(compressed).build());
    partition.batches.push_back(kafka::BatchBuilder({.base_offset = 1}).build());
    pass(100);
    const registry::Version* const version = b.replayer.view().state->find("copied", 1);
    ASSERT_NE(version, nullptr);
    EXPECT_EQ(version->id, 77);
}

TEST_F(ReplayerTest, StoppingFailsWaitingAndLaterCalls) {
    const auto waiting = catch_up(a);
    a.replayer.stop();
    EXPECT_TRUE(absl::IsUnavailable(waiting->status()));
    EXPECT_TRUE(absl::IsUnavailable(catch_up(a)->status()));
}

}  // namespace
}  // namespace broker::schemas
