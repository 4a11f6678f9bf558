#include "broker/requests/planned_moves.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

/// The moves of one partition, as broker 1 sees them.
class PlannedMovesTest : public testing::Test {
  protected:
    void move(int32_t from, int32_t to, bool planned = true) {
        moves.apply(std::vector<LeaderMove>{{partition, {from}, {to}, planned}}, ++index, 0);
    }

    static constexpr base::TopicPartition partition{{1, 2}, 0};
    static constexpr base::InstantMs expiry = PlannedMoves::kept_ms;
    PlannedMoves moves{base::BrokerId{1}};
    int64_t index = 0;
};

TEST_F(PlannedMovesTest, AMoveAwayIsKeptForABoundedTime) {
    move(0, 2);
    EXPECT_EQ(moves.moved_away_at(partition, 0), std::nullopt);
    move(2, 1);
    move(1, 0);
    EXPECT_EQ(moves.moved_away_at(partition, expiry - 1), 3);
    EXPECT_EQ(moves.moved_away_at(partition, expiry), std::nullopt);
}

TEST_F(PlannedMovesTest, AMoveAwayOutlastsFurtherMovesButNotAFailover) {
    move(1, 2);
    move(2, 0);
    EXPECT_EQ(moves.moved_away_at(partition, 0), 1);
    move(0, 2, /*planned=*/false);
    EXPECT_EQ(moves.moved_away_at(partition, 0), std::nullopt);
}

TEST_F(PlannedMovesTest, ForwardedBatchesAreAcceptedOnlyAfterARecentPlannedMove) {
    EXPECT_FALSE(moves.accepts_forwarded(partition, 7, 0));
    move(0, 1);
    EXPECT_TRUE(moves.accepts_forwarded(partition, 7, expiry - 1));
    EXPECT_FALSE(moves.accepts_forwarded(partition, 7, expiry));
    move(1, 0);
    move(0, 1, /*planned=*/false);
    EXPECT_FALSE(moves.accepts_forwarded(partition, 7, 0));
}

TEST_F(PlannedMovesTest, ADirectBatchEndsTheForwardingOfItsClientUntilTheNextMoveHere) {
    move(0, 1);
    moves.on_direct_batch(partition, 7, 0);
    EXPECT_FALSE(moves.accepts_forwarded(partition, 7, 0));
    EXPECT_TRUE(moves.accepts_forwarded(partition, 8, 0));
    move(1, 0);
    move(0, 1);
    EXPECT_TRUE(moves.accepts_forwarded(partition, 7, 0));
}

TEST_F(PlannedMovesTest, TooManyDirectClientsEndTheForwardingOfAll) {
    move(0, 1);
    for (ClientKey client = 1; client <= PlannedMoves::max_direct_clients; ++client)
        moves.on_direct_batch(partition, client, 0);
    EXPECT_TRUE(moves.accepts_forwarded(partition, 0, 0));
    moves.on_direct_batch(partition, PlannedMoves::max_direct_clients + 1, 0);
    EXPECT_FALSE(moves.accepts_forwarded(partition, 0, 0));
}

TEST(ClientKeyTest, DependsOnHostAndClientId) {
    EXPECT_NE(client_key("10.0.0.1", "app"), client_key("10.0.0.2", "app"));
    EXPECT_NE(client_key("10.0.0.1", "app"), client_key("10.0.0.1", "other"));
}

}  // namespace
}  // namespace broker
