#include "broker/console/balance.h"

#include <gmock/gmock.h>

namespace broker::console {
namespace {

Json balance_json(const kafka::ListPartitionReassignmentsResponse& response) {
    return Json::parse(balance_response(response).body);
}

TEST(ConsoleBalanceTest, UnknownLoadIsNullRatherThanZero) {
    kafka::ListPartitionReassignmentsResponse response;
    response.balance.state = kafka::BalanceStatus::balanced;
    response.balance.brokers.push_back({.id = 4, .replicas = 7, .bytes = 0});
    const auto row = balance_json(response)["brokers"][0];
    EXPECT_EQ(row["replicas"], 7);
    EXPECT_EQ(row["bytes"], 0);
    EXPECT_TRUE(row["bytes_in_per_second"].is_null());
    EXPECT_TRUE(row["disk_free_bytes"].is_null());
}

TEST(ConsoleBalanceTest, ListsABoundedNumberOfMovesWithTheirReasons) {
    kafka::ListPartitionReassignmentsResponse response;
    response.balance.state = kafka::BalanceStatus::moving;
    response.balance.moves.assign(1000, {.topic = "t", .reason = "disk-full"});
    response.balance.moves[1].reason = "of-a-newer-release";
    const auto json = balance_json(response);
    EXPECT_EQ(json["move_count"], 1000);
    ASSERT_EQ(json["moves"].size(), max_listed_moves);
    EXPECT_EQ(json["moves"][0]["reason"], "its disk is too full");
    EXPECT_EQ(json["moves"][1]["reason"], "of-a-newer-release");
}

TEST(ConsoleBalanceTest, TheStateIsUnknownWithAnOlderOrFailingController) {
    kafka::ListPartitionReassignmentsResponse response;
    EXPECT_TRUE(balance_json(response)["state"].is_null());
    response.balance.state = kafka::BalanceStatus::balanced;
    response.error_code = kafka::ErrorCode::request_timed_out;
    EXPECT_TRUE(balance_json(response)["state"].is_null());
}

}  // namespace
}  // namespace broker::console
