#include "cli/cluster/balance.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "cli/cluster/balance_view.h"
#include "cli/cluster/balance_wait.h"

namespace cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Broker 0 is full, and broker 1 has reported no load.
BalanceStatus moving_status() {
    return {.state = "moving",
            .detail = "a broker is new",
            .brokers = {{0, "north", "active", 8, 4, 2048, 1000, 24, 1000, 250},
                        {.id = 1, .state = "leaving", .replicas = 2}},
            .moves = {{"orders", 3, 1, 0, false, "broker-leaving", 2048, 1024}},
            .planned = {{"orders", 4, 0, 1, true, "leader-count"}},
            .planned_count = 3,
            .remaining_bytes = 1024,
            .stalls = {{"big", 0, 1, "no-room", "add a disk"}},
            .stall_count = 1};
}

BalanceStatus idle_status(std::string_view state) {
    BalanceStatus out = moving_status();
    out.state = state;
    out.moves.clear();
    return out;
}

BalanceWatch::Time at_second(int second) {
    return BalanceWatch::Time(std::chrono::seconds(second));
}

TEST(BalanceView, StatusShowsLoadMovesAndStalls) {
    EXPECT_EQ(balance_status_text(moving_status(), false), R"(moving: a broker is new

BROKER  RACK   STATE    REPLICAS    LEADERS     BYTES             TRAFFIC             DISK
0       north  active   ████████ 8  ████████ 4  ████████ 2.0 KiB  ████████ 1.0 KiB/s  ██████░░ 75 %
1       -      leaving  ██░░░░░░ 2  ░░░░░░░░ 0  unknown           unknown             unknown

TOPIC   P  MOVES    FROM  TO  REASON          COPIED
orders  3  replica  1     0   broker-leaving  1.0 KiB of 2.0 KiB

4 moves left, 1.0 KiB to copy

1 replica can't move:
big-0 on broker 1 (no-room): add a disk
)");
}

TEST(BalanceView, PlanCountsTheMovesThatItOmits) {
    EXPECT_THAT(balance_plan_text(moving_status(), false),
                HasSubstr("orders  4  leadership  0     1   leader-count  -\nand 2 more\n"));
}

TEST(BalanceView, JsonHasNullForUnknownValues) {
    const Json json = balance_json(moving_status());
    EXPECT_EQ(json["brokers"][1].dump(),
              R"({"id":1,"rack":null,"state":"leaving","replicas":2,"leaders":0,"bytes":null,)"
              R"("bytes_in_per_second":null,"bytes_out_per_second":null,"disk_total_bytes":null,)"
              R"("disk_free_bytes":null})");
    EXPECT_EQ(json["moves"][0]["copied_bytes"].dump(), "1024");
    EXPECT_EQ(json["planned"][0]["leadership"].dump(), "true");
}

TEST(PendingCopies, AreRemovedOnlyWhileTheyAreExtraAndOutOfSync) {
    const auto counted_replicas = [](std::vector<int32_t> replicas, std::vector<int32_t> isr) {
        kafka::MetadataResponse metadata;
        auto& topic = metadata.topics.emplace_back();
        topic.name = "orders";
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = 3;
        partition.replica_nodes = std::move(replicas);
        partition.isr_nodes = std::move(isr);
        remove_pending_copies(moving_status(), metadata);
        return partition.replica_nodes;
    };
    EXPECT_THAT(counted_replicas({0, 1}, {1}), ElementsAre(1));
    EXPECT_THAT(counted_replicas({0, 1}, {0, 1}), ElementsAre(0, 1));
    EXPECT_THAT(counted_replicas({0, 2}, {2}), ElementsAre(0, 2)) << "the status is outdated";
}

TEST(BalanceWatchTest, EndsWhenBalancedAndFailsWhenOff) {
    BalanceWatch watch;
    EXPECT_EQ(watch.until_balanced(idle_status("waiting"), at_second(0))->what,
              "waiting: a broker is new");
    EXPECT_THAT(base::message(watch.until_balanced(idle_status("off"), at_second(1)).status()),
                HasSubstr("moldau balance resume"));
    EXPECT_EQ(watch.until_balanced(idle_status("balanced"), at_second(2))->what, "");
}

TEST(BalanceWatchTest, OnlyALastingStallFails) {
    BalanceWatch watch;
    EXPECT_TRUE(watch.until_balanced(idle_status("stalled"), at_second(0)).ok());
    EXPECT_TRUE(watch.until_balanced(moving_status(), at_second(9)).ok());
    EXPECT_TRUE(watch.until_balanced(idle_status("stalled"), at_second(10)).ok());
    EXPECT_TRUE(watch.until_balanced(idle_status("stalled"), at_second(19)).ok());
    EXPECT_THAT(base::message(watch.until_balanced(idle_status("stalled"), at_second(20)).status()),
                HasSubstr("big-0 on broker 1 (no-room)"));
}

TEST(BalanceWatchTest, ProgressIsByBytesOrElseByMoves) {
    BalanceWatch watch;
    BalanceStatus status = moving_status();
    EXPECT_EQ(watch.until_balanced(status, at_second(0))->percent, 0);
    status.remaining_bytes = 256;
    status.planned_count = 1;
    EXPECT_EQ(watch.until_balanced(status, at_second(1))->percent, 75);
    status.remaining_bytes = -1;
    EXPECT_EQ(watch.until_balanced(status, at_second(2))->percent, 50);
}

TEST(BalanceWatchTest, ABrokerIsEmptyOnceMetadataAndStatusAgree) {
    BalanceWatch watch;
    BalanceStatus status = moving_status();
    EXPECT_THAT(watch.until_empty({1}, 0, status, at_second(5))->what,
                HasSubstr("2 replicas on broker 1"));
    status.brokers[1].replicas = 0;
    EXPECT_THAT(watch.until_empty({1}, 1, status, at_second(6))->what,
                HasSubstr("1 replica on broker 1"));
    EXPECT_EQ(watch.until_empty({1}, 0, status, at_second(7))->what, "");
}

TEST(BalanceWatchTest, ACancelledRemovalEndsTheWait) {
    BalanceWatch watch;
    EXPECT_TRUE(watch.until_empty({1}, 2, idle_status("balanced"), at_second(0)).ok());
    EXPECT_THAT(
        base::message(watch.until_empty({1}, 2, idle_status("balanced"), at_second(10)).status()),
        HasSubstr("cancelled"));
}

}  // namespace
}  // namespace cli
