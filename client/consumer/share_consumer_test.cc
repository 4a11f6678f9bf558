#include "moldau/share_consumer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/cluster/fake_cluster.h"

namespace client {
namespace {

using moldau::AcknowledgeType;
using testing::ElementsAre;
using testing::IsEmpty;

class ShareConsumerTest : public testing::Test {
  protected:
    void SetUp() override {
        for (const char* value : {"a", "b", "c", "d"}) fake.enqueue(value);
        consumer.subscribe({"jobs"});
    }
    static std::vector<moldau::ShareRecord> next(moldau::ShareConsumer& from) {
        return from.poll(std::chrono::seconds(30));
    }
    /// Each value with its delivery count: "a1".
    static std::vector<std::string> deliveries(const std::vector<moldau::ShareRecord>& records) {
        std::vector<std::string> out;
        out.reserve(records.size());
        for (const auto& record : records)
            out.push_back(std::string(record.value.value_or("")) +
                          std::to_string(record.delivery_count));
        return out;
    }
    /// The offset and the error code of each result.
    std::vector<std::pair<int64_t, int>> commit() {
        std::vector<std::pair<int64_t, int>> out;
        for (const auto& result : consumer.commit())
            out.emplace_back(result.offset, result.error ? result.error->code() : 0);
        return out;
    }

    FakeCluster fake;
    const moldau::Cluster cluster{fake.addresses()};
    moldau::ShareConsumer consumer{cluster, {.group = "workers"}};
};

TEST_F(ShareConsumerTest, DeliversOnlyReleasedRecordsAgain) {
    EXPECT_EQ(consumer.lock_timeout(), std::nullopt);
    const auto records = next(consumer);
    ASSERT_THAT(deliveries(records), ElementsAre("a1", "b1", "c1", "d1"));
    EXPECT_EQ(consumer.lock_timeout(), std::chrono::seconds(30));
    consumer.acknowledge(records[0], AcknowledgeType::release);
    consumer.acknowledge(records[0]);
    consumer.acknowledge(records[1], AcknowledgeType::release);
    consumer.acknowledge(records[2], AcknowledgeType::reject);
    consumer.acknowledge(records[3], AcknowledgeType::renew);
    EXPECT_THAT(commit(),
                ElementsAre(std::pair(0, 0), std::pair(1, 0), std::pair(2, 0), std::pair(3, 0)));
    EXPECT_THAT(deliveries(next(consumer)), ElementsAre("b2"));
    EXPECT_EQ(records[3].topic, "jobs");
    EXPECT_EQ(records[3].headers[0].key, "of-d");
}

TEST_F(ShareConsumerTest, CommitReportsOnlyTheFailuresOfWhatPollHasSent) {
    const auto records = next(consumer);
    consumer.acknowledge(records.at(0));
    fake.enqueue("e");
    next(consumer);
    consumer.acknowledge(records.at(0));
    fake.enqueue("f");
    next(consumer);
    EXPECT_THAT(commit(), ElementsAre(std::pair(0, moldau::Error::invalid_record_state)));
    EXPECT_THAT(commit(), IsEmpty());
}

TEST_F(ShareConsumerTest, RecordsOfABrokenCallAreDeliveredAgain) {
    const auto records = next(consumer);
    fake.disconnect_consumers();
    consumer.acknowledge(records.at(0));
    EXPECT_THAT(commit(), ElementsAre(std::pair(0, moldau::Error::network_exception)));
    const auto again = next(consumer);
    EXPECT_THAT(deliveries(again), ElementsAre("a2", "b2", "c2", "d2"));
    consumer.acknowledge(records.at(1));
    consumer.acknowledge(again.at(2));
    EXPECT_THAT(commit(),
                ElementsAre(std::pair<int64_t, int>(1, moldau::Error::invalid_record_state),
                            std::pair<int64_t, int>(2, 0)));
}

TEST_F(ShareConsumerTest, CloseAcknowledgesAndReleasesTheRest) {
    consumer.acknowledge(next(consumer).at(1));
    consumer.close();
    EXPECT_THROW(consumer.poll(), moldau::Error);
    moldau::ShareConsumer other(cluster, {.group = "workers", .max_poll_records = 2});
    other.subscribe({"jobs"});
    EXPECT_THAT(deliveries(next(other)), ElementsAre("a2", "c2"));
}

TEST_F(ShareConsumerTest, ThrowsOnceIfRejectedAndThenJoinsAgain) {
    fake.reject(kafka::ErrorCode::group_authorization_failed);
    EXPECT_THAT([&] { next(consumer); }, testing::ThrowsMessage<moldau::Error>(testing::HasSubstr(
                                             "share group workers: GROUP_AUTHORIZATION_FAILED")));
    EXPECT_THAT(next(consumer), testing::SizeIs(4));
}

TEST_F(ShareConsumerTest, NamesAnOlderBroker) {
    fake.downgrade();
    EXPECT_THAT([&] { next(consumer); },
                testing::ThrowsMessage<moldau::Error>(testing::HasSubstr("UNSUPPORTED_VERSION")));
}

TEST_F(ShareConsumerTest, RejectsInvalidOptions) {
    EXPECT_THROW(moldau::ShareConsumer(cluster, {}), moldau::Error);
    EXPECT_THROW(moldau::ShareConsumer(cluster, {.group = "workers", .max_poll_records = 0}),
                 moldau::Error);
}

}  // namespace
}  // namespace client
