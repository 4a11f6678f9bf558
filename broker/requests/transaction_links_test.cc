#include "broker/requests/transaction_links.h"

namespace broker {
namespace {

using kafka::ErrorCode;

TEST(CoordinatorResponseTest, MarkersAreNumberedByTheBrokerThatLeads) {
    metadata::Partition p;
    p.leader = {1};
    p.leader_epoch = 7;
    const auto response = coordinator_response(ErrorCode::none, &p, {1}, 100);
    EXPECT_EQ(response.error, ErrorCode::none);
    EXPECT_EQ(response.coordinator_epoch, 7);
    EXPECT_EQ(response.markers_sent, 100);
}

TEST(CoordinatorResponseTest, ADeposedCoordinatorReturnsNotCoordinator) {
    metadata::Partition p;
    p.leader = {2};
    p.leader_epoch = 8;
    const auto response = coordinator_response(ErrorCode::none, &p, {1}, 100);
    EXPECT_EQ(response.error, ErrorCode::not_coordinator) << "the next one may have sent 5 markers";
    EXPECT_EQ(response.markers_sent, 0);
    EXPECT_EQ(coordinator_response(ErrorCode::producer_fenced, &p, {1}, 100).error,
              ErrorCode::producer_fenced);
}

}  // namespace
}  // namespace broker
