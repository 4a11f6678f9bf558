#include <gtest/gtest.h>

#include "common/kafka/messages/describe_share_group_offsets.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/offset_fetch.h"
#include "common/kafka_client/groups.h"
#include "common/kafka_client/offsets.h"

namespace kafka_client {

namespace {

template <class Response>
void respond_inline(Call& call, const Response& response, kafka::Version version) {
    base::Bytes bytes = kafka::encode(response, version).bytes;
    call.done(call.decode({.bytes = bytes, .version = version}).status());
}

template <class Response>
OffsetsByGroup offsets_from(const Response& response, kafka::Version version,
                            const GroupOffsetsQuery& query) {
    OffsetsByGroup out;
    const SendCall send = [&](base::BrokerId, Call call) {
        respond_inline(call, response, version);
    };
    fetch_group_offsets({send}, query, [&](OffsetsByGroup all) { out = std::move(all); });
    return out;
}

TEST(GroupOffsetsTest, AreReadFromABrokerThatTakesOneGroup) {
    const kafka::OffsetFetchResponse response{
        .topics = {{.name = "t", .partitions = {{0, 5}, {1, -1}}}}};
    const auto all = offsets_from(response, 7, {.groups = {"g"}});
    EXPECT_EQ(committed_offsets(all.at("g").value()), (TopicOffsets{{{"t", 0}, 5}}));
}

TEST(GroupOffsetsTest, AGroupThatFailsOrIsOmittedIsNotEmpty) {
    const kafka::OffsetFetchResponse response{
        .groups = {{.group_id = "empty"},
                   {.group_id = "moved", .error_code = kafka::ErrorCode::not_coordinator}}};
    const auto all = offsets_from(response, 9, {.groups = {"omitted", "empty", "moved"}});
    EXPECT_TRUE(all.at("empty").ok());
    EXPECT_FALSE(all.at("omitted").ok());
    EXPECT_EQ(kafka_error(all.at("moved").status()).code, kafka::ErrorCode::not_coordinator);
}

TEST(GroupOffsetsTest, UnknownStartOffsetsAreEmpty) {
    kafka::DescribeShareGroupOffsetsResponse response{.groups = {{.group_id = "g"}}};
    auto& topic = response.groups[0].topics.emplace_back();
    topic.topic_name = "t";
    topic.partitions = {
        {.partition_index = 0, .start_offset = 5, .lag = 2},
        {.partition_index = 1, .start_offset = -1},
        {.partition_index = 2, .error_code = kafka::ErrorCode::leader_not_available}};
    const auto offsets =
        offsets_from(response, 1, {.groups = {"g"}, .share = true}).at("g").value();
    EXPECT_EQ(offsets.at({"t", 0}).share_lag, 2);
    EXPECT_EQ(committed_offsets(offsets), (TopicOffsets{{{"t", 0}, 5}}));
}

/// Broker 0 responds only for t-0, whose log grows between requests. Broker 1 is unreachable.
class BoundsTest : public testing::Test {
  protected:
    BoundsTest() {
        find_bounds([this](base::BrokerId to, Call call) { serve(to, call); },
                    {{{"t", 0}, {{0}}}, {{"t", 1}, {{1}}}, {{"t", 2}, {{0}}}},
                    {.stable = true, .times = {1000}},
                    [this](BoundsByPartition found) { found_ = std::move(found); });
    }

    void serve(base::BrokerId to, Call& call) {
        const int count = ++calls_[to];
        if (to.value == 1) return call.done(base::unavailable("unreachable"));
        const kafka::ListOffsetsResponse response{
            .topics = {{.name = "t", .partitions = {{.offset = count}}}}};
        respond_inline(call, response, call.api->versions.to);
    }

    std::map<base::BrokerId, int> calls_;
    BoundsByPartition found_;
};

TEST_F(BoundsTest, AppendsDoNotLookLikeAnOpenTransaction) {
    const Bounds& bounds = found_.at({"t", 0});
    EXPECT_LT(bounds.start, bounds.end);
    EXPECT_EQ(bounds.stable, bounds.end);
    EXPECT_EQ(bounds.at_times, std::vector{bounds.end});
}

TEST_F(BoundsTest, AFailedLeaderIsCalledOnce) {
    EXPECT_EQ(found_.at({"t", 1}).error, base::unavailable("unreachable"));
    EXPECT_EQ(calls_.at({1}), 1);
}

TEST_F(BoundsTest, AnOmittedPartitionIsNotEmpty) { EXPECT_FALSE(found_.at({"t", 2}).error.ok()); }

}  // namespace
}  // namespace kafka_client
