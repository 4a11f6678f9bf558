#include "broker/monitor/history.h"

#include <gtest/gtest.h>

namespace broker::monitor {
namespace {

/// Scrapes at `now`, and returns since when the transaction at offset `start` has been open; -1 if
/// none is open.
base::InstantMs open_since(History& history, base::Offset start, base::InstantMs now) {
    const base::TopicPartition orders{{1, 2}, 3};
    const auto shard = std::make_shared<metrics::ShardFigures>();
    shard->partitions.push_back({.id = orders, .open_transaction = start});
    metrics::Observed observed;
    observed.now = now;
    history.take({{.name = "0", .post = {}, .look = {}}},
                 {History::Metrics::Answer{metrics::ShardFiguresPtr(shard), {}}}, observed);
    const auto found = observed.open_transactions.find(orders);
    return found == observed.open_transactions.end() ? -1 : found->second.since;
}

TEST(History, KnowsSinceWhenATransactionIsOpen) {
    History history;
    EXPECT_EQ(open_since(history, -1, 1'000), -1);
    EXPECT_EQ(open_since(history, 7, 2'000), 2'000);
    EXPECT_EQ(open_since(history, 7, 9'000), 2'000);
    EXPECT_EQ(open_since(history, 8, 10'000), 10'000) << "it is another one";
    EXPECT_EQ(open_since(history, -1, 11'000), -1);
}

}  // namespace
}  // namespace broker::monitor
