#include "broker/requests/produce_routing.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr base::BrokerId old{1}, next{2}, third{3};

ProduceRouting::Sent sent(int32_t sequence, base::BrokerId leader,
                          base::PartitionIndex partition = 0, int16_t epoch = 0) {
    return {{{{}, partition}, {7}, epoch, sequence}, leader};
}

TEST(ProduceRouting, BatchesGoToTheLeader) {
    ProduceRouting routing;
    for (int i = 0; i < 3; ++i) EXPECT_EQ(routing.broker_for({sent(i, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(0, next, 1)}), next) << "of another partition";
}

TEST(ProduceRouting, BatchesInFlightDuringALeaderChangeGoToTheOldLeader) {
    ProduceRouting routing;
    EXPECT_EQ(routing.broker_for({sent(0, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, next)}), old);
    EXPECT_EQ(routing.broker_for({sent(9, next)}), old);
    // The first batch was rejected too, so the producer retries all of them.
    EXPECT_EQ(routing.broker_for({sent(0, next)}), next);
    EXPECT_EQ(routing.broker_for({sent(5, next)}), next);
    EXPECT_EQ(routing.broker_for({sent(9, next)}), next);
}

TEST(ProduceRouting, ABatchIsRejectedAtMostOnce) {
    ProduceRouting routing;
    EXPECT_EQ(routing.broker_for({sent(0, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, next)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, next)}), next);
    EXPECT_EQ(routing.broker_for({sent(6, third)}), next);
    EXPECT_EQ(routing.broker_for({sent(6, third, 0, 1)}), third) << "under another epoch";
}

TEST(ProduceRouting, BatchesThatCameTogetherStayTogether) {
    ProduceRouting routing;
    EXPECT_EQ(routing.broker_for({sent(0, old), sent(0, old, 1)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, old), sent(5, next, 1)}), old)
        << "one of the two has moved";
    EXPECT_EQ(routing.broker_for({sent(6, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, next, 1)}), next);
    // No broker leads both any more: the one that gets the second batch rejects it, and it is
    // retried.
    EXPECT_EQ(routing.broker_for({sent(7, old), sent(6, third, 1)}), next);
    EXPECT_EQ(routing.broker_for({sent(7, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(6, third, 1)}), third);
}

TEST(ProduceRouting, AReelectedLeaderIsTheLeaderAgain) {
    ProduceRouting routing;
    EXPECT_EQ(routing.broker_for({sent(0, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(5, next)}), old);
    EXPECT_EQ(routing.broker_for({sent(9, old)}), old);
    EXPECT_EQ(routing.broker_for({sent(12, next)}), old) << "it has changed again";
}

}  // namespace
}  // namespace broker
