#include "broker/registry/writer.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>

#include "broker/registry/testing.h"

namespace broker::schemas {
namespace {

/// 0 unless it has succeeded.
int id_in(const FakeBroker::Pending& result) {
    if (!result->ok() || (*result)->status != 200) return 0;
    const std::string& body = (*result)->body;
    const std::string field = "\"id\":";
    return std::stoi(body.substr(body.find(field) + field.size()));
}

class WriterTest : public testing::Test, protected FakeCluster {};

TEST_F(WriterTest, TheLoserOfARaceDecidesAgain) {
    const auto first = a.add(1), second = b.add(2);
    pass(100);
    EXPECT_EQ(std::set({id_in(first), id_in(second)}), std::set({1, 2}));
    EXPECT_EQ(a.writer.conflicts() + b.writer.conflicts(), 1);
}

TEST_F(WriterTest, UsersTakeTurns) {
    for (int n = 1; n <= 10; ++n) a.add(n);
    a.user = "another";
    const auto last = a.add(11);
    pass(500);
    EXPECT_EQ(id_in(last), 2);
    EXPECT_EQ(partition.batches.size(), 11);
}

TEST_F(WriterTest, ADeletionWhoseAckIsLostStillSucceeds) {
    a.add(1);
    pass(100);
    a.log.loses_acks = true;
    const auto deleted = a.change(http::Method::del, "/subjects/s1");
    pass(100);
    ASSERT_TRUE(deleted->ok());
    EXPECT_EQ((*deleted)->body, "[1]");
    EXPECT_EQ(partition.batches.size(), 2);
}

TEST_F(WriterTest, AConflictWithItsOwnEarlierAttemptIsNoLoss) {
    a.add(1);
    pass(100);
    a.log.loses_acks = true;
    a.log.read_error = base::unavailable("cut");
    const auto deleted = a.change(http::Method::del, "/subjects/s1");
    pass(200);
    EXPECT_TRUE(absl::IsUnknown(deleted->status()));
    a.log.read_error = base::ok();
    pass(1100);
    ASSERT_TRUE(deleted->ok());
    EXPECT_EQ((*deleted)->status, 200);
}

TEST_F(WriterTest, ALogThatHasLostRecordsAndGrownBackIsAConflict) {
    a.add(1);
    pass(100);
    b.log.read_error = base::unavailable("cut");
    pass(10);
    partition = {.batches = {}, .generation = 1};
    pass(100);
    a.add(2);
    pass(100);
    const auto stale = b.add(3);  // b's state ends where the log does, but has other records
    pass(100);
    EXPECT_EQ(partition.batches.size(), 1);
    b.log.read_error = base::ok();
    pass(1100);
    EXPECT_TRUE(absl::IsDeadlineExceeded(stale->status()));
    const auto again = b.add(3);
    pass(100);
    EXPECT_EQ(id_in(again), 2);
}

TEST_F(WriterTest, OnlyAChangeThatWasSentHasAnUnknownOutcome) {
    a.log.append_error = base::unavailable("NOT_ENOUGH_REPLICAS");
    const auto sent = a.add(1), waiting = a.add(2);
    pass(100);
    a.writer.stop();
    EXPECT_TRUE(absl::IsDeadlineExceeded(sent->status()));
    EXPECT_TRUE(absl::IsUnavailable(waiting->status()));
}

TEST_F(WriterTest, AChangeExpiresAndTheNextOneProceeds) {
    a.log.append_error = base::unavailable("NOT_ENOUGH_REPLICAS");
    const auto expired = a.add(1);
    pass(Writer::kTimeoutMs + 100);
    EXPECT_TRUE(absl::IsDeadlineExceeded(expired->status()));
    a.log.append_error = base::ok();
    const auto next = a.add(2);
    pass(100);
    EXPECT_EQ(id_in(next), 1);
}

TEST_F(WriterTest, TheQueueIsBounded) {
    a.log.append_error = base::unavailable("NOT_ENOUGH_REPLICAS");
    a.add(1);
    pass(10);
    FakeBroker::Pending last, beyond;
    for (size_t i = 0; i < Writer::kMaxWaiting; ++i) last = a.add(2);
    beyond = a.add(2);
    pass(10);
    EXPECT_TRUE(absl::IsUnknown(last->status()));
    EXPECT_TRUE(absl::IsUnavailable(beyond->status()));
}

TEST_F(WriterTest, ADistantBrokerIsNotStarvedByABusyLeader) {
    b.log.delay = std::chrono::milliseconds(4);
    FakeBroker::Pending last;
    for (int n = 1; n <= 100; ++n) last = a.add(n);
    const auto distant = b.add(1000);
    pass(3000);
    ASSERT_NE(id_in(distant), 0);
    EXPECT_LT(id_in(distant), id_in(last));
}

TEST(WriterUnderFaults, EveryAcknowledgedIdIsStoredAndUnique) {
    for (uint32_t seed = 0; seed < 10; ++seed) {
        std::mt19937 random(seed);
        FakeCluster cluster;
        const std::array brokers{&cluster.a, &cluster.b, &cluster.c};
        const auto fault = [&] {
            return random() % 4 == 0 ? base::unavailable("cut") : base::ok();
        };
        std::map<int, FakeBroker::Pending> results;
        for (int n = 1; n <= 40; ++n) {
            FakeLog& log = brokers.at(random() % 3)->log;
            log.delay = std::chrono::milliseconds(1 + random() % 8);
            log.read_error = fault();
            log.end_error = fault();
            log.append_error = fault();
            log.loses_acks = random() % 3 == 0;
            results[n] = brokers.at(random() % 3)->add(n);
            cluster.pass(static_cast<int64_t>(random() % 10));
        }
        for (FakeBroker* broker : brokers)
            broker->log.read_error = broker->log.end_error = broker->log.append_error = base::ok();
        cluster.pass(4000);
        std::set<int> ids;
        for (const auto& [n, result] : results) {
            const auto* stored = cluster.c.replayer.view().state->find("s" + std::to_string(n), 1);
            ASSERT_NE(stored, nullptr) << "seed " << seed << ": " << result->status();
            EXPECT_EQ(stored->id, id_in(result)) << "seed " << seed;
            ids.insert(stored->id);
        }
        EXPECT_EQ(ids.size(), results.size()) << "seed " << seed;
    }
}

}  // namespace
}  // namespace broker::schemas
