#include "cli/cluster/transactions.h"

#include <gmock/gmock.h>

namespace cli {
namespace {

using testing::ElementsAre;
using testing::Pair;

const OpenTransaction in_first{.partition = {"orders", 0}, .producer_id = 7, .start = 10};
const OpenTransaction in_second{.partition = {"orders", 1}, .producer_id = 7, .start = 20};

DescribedTransaction described(const std::string& state, std::vector<int32_t> partitions) {
    DescribedTransaction out;
    out.transaction_state = state;
    out.producer_id = 7;
    out.topics.push_back({"orders", std::move(partitions)});
    return out;
}

TEST(HangingTransactions, AreThoseThatNoCoordinatorKnows) {
    EXPECT_EQ(hanging({in_first, in_second}, {}), (std::vector{in_first, in_second}));
    EXPECT_TRUE(hanging({in_first, in_second}, {described("Ongoing", {0, 1})}).empty());
}

TEST(HangingTransactions, AreInPartitionsThatTheCoordinatorDoesNotHave) {
    EXPECT_EQ(hanging({in_first, in_second}, {described("Ongoing", {0})}), std::vector{in_second});
}

TEST(HangingTransactions, ExcludePreparedTransactions) {
    EXPECT_TRUE(hanging({in_first}, {described("PrepareAbort", {0})}).empty());
    EXPECT_TRUE(hanging({in_first}, {described("PrepareCommit", {0})}).empty());
}

TEST(HangingTransactions, AreStillOpenAfterTheirCoordinatorCompletedThem) {
    EXPECT_EQ(hanging({in_first}, {described("CompleteAbort", {0})}), std::vector{in_first});
}

TEST(HangingTransactions, AreMatchedByProducerId) {
    DescribedTransaction other = described("Ongoing", {0});
    other.producer_id = 8;
    EXPECT_EQ(hanging({in_first}, {other}), std::vector{in_first});
}

TEST(HangingTransactions, HaveHadNoRecordForAWhile) {
    auto old = in_first, young = in_second, ahead = in_first;
    old.last_write = 1'000;
    young.last_write = 9'001;
    ahead.last_write = 1'000'000;
    EXPECT_EQ(idle_for(1'000, 10'000, {old, young, ahead}), (std::vector{old, ahead}));
    EXPECT_EQ(idle_for(999, 10'000, {young}), std::vector{young});
}

TEST(TransactionPartitions, WithoutALeaderDoNotBlockTheOthers) {
    kafka::MetadataResponse metadata;
    const auto add = [&](const std::string& name, kafka::ErrorCode error) -> auto& {
        auto& topic = metadata.topics.emplace_back();
        topic.name = name;
        topic.error_code = error;
        return topic;
    };
    auto& orders = add("orders", kafka::ErrorCode::none);
    for (const int32_t leader : {2, -1, 2}) {
        auto& partition = orders.partitions.emplace_back();
        partition.partition_index = static_cast<int32_t>(orders.partitions.size()) - 1;
        partition.leader_id = leader;
    }
    add("gone", kafka::ErrorCode::unknown_topic_or_partition);
    add("secret", kafka::ErrorCode::topic_authorization_failed);

    const auto leaders = leaders_of(
        {{"gone", 0}, {"orders", 0}, {"orders", 1}, {"orders", 2}, {"orders", 3}, {"secret", 0}},
        metadata);
    EXPECT_THAT(leaders.partitions, ElementsAre(Pair(2, ElementsAre(TopicPartition{"orders", 0},
                                                                    TopicPartition{"orders", 2}))));
    EXPECT_EQ(leaders.errors, (PartitionErrors{{{"gone", 0}, was_deleted},
                                               {{"orders", 1}, without_leader},
                                               {{"orders", 3}, was_deleted},
                                               {{"secret", 0}, "TOPIC_AUTHORIZATION_FAILED"}}));
}

TEST(TransactionPartitions, ShowTheStateThatLeadersReport) {
    auto other_producer = in_second;
    other_producer.producer_id = 8;
    const OpenTransactions open{.found = {in_first, other_producer},
                                .errors = {{{"orders", 2}, without_leader}}};
    const auto found = partition_states(described("Ongoing", {2, 0, 1}), open);
    ASSERT_EQ(found.size(), 3u);
    EXPECT_EQ(found[0].open, in_first);
    EXPECT_FALSE(found[1].open);
    EXPECT_EQ(found[1].error, "");
    EXPECT_FALSE(found[2].open);
    EXPECT_EQ(found[2].error, without_leader);
}

TEST(TransactionPartitions, WithoutAMarkerAreListed) {
    const std::vector<PartitionTxnState> partitions{{{"a", 0}, in_first, ""},
                                                    {{"b", 0}, std::nullopt, without_leader},
                                                    {{"c", 0}, std::nullopt, was_deleted},
                                                    {{"d", 0}, std::nullopt, ""}};
    EXPECT_EQ(unmarked_text(partitions), "a-0, b-0 (no leader)");
}

TEST(TransactionPartitions, WithErrorsAreGroupedByReason) {
    PartitionErrors errors{
        {{"a", 0}, without_leader}, {{"b", 1}, was_deleted}, {{"c", 2}, without_leader}};
    EXPECT_EQ(errors_text(errors), "b-1: deleted; a-0, c-2: no leader");
    errors.clear();
    for (int32_t i = 0; i < 12; ++i) errors[{"a", i}] = without_leader;
    EXPECT_EQ(errors_text(errors),
              "a-0, a-1, a-2, a-3, a-4, a-5, a-6, a-7, a-8, a-9 and 2 more: no leader");
}

}  // namespace
}  // namespace cli
