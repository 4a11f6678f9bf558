#include "broker/registry/throttle.h"

#include <gtest/gtest.h>

namespace broker::schemas {
namespace {

class ThrottleTest : public testing::Test {
  protected:
    void limit_ann(rights::Quota quota, double limit) {
        quotas.set(quota, {"ann", std::nullopt, std::nullopt}, limit);
    }

    rights::Quotas quotas;
    Throttle throttle{rights::Windows()};
    const Throttle::Client ann{quotas, "ann"};
};

TEST_F(ThrottleTest, ConcurrentWritesQueueAndAreThenRejected) {
    limit_ann(rights::Quota::producer_byte_rate, 1000);
    EXPECT_EQ(throttle.admit_write(ann, 12'000, 0).ms, 0);
    EXPECT_EQ(throttle.admit_write(ann, 4000, 0).ms, 2000);
    for (int i = 0; i < 2; ++i) {  // a rejected write is not charged
        const Throttle::Delay delay = throttle.admit_write(ann, 4000, 0);
        EXPECT_EQ(delay.ms, 6000);
        EXPECT_TRUE(delay.is_rejection());
        EXPECT_EQ(delay.quota, rights::Quota::producer_byte_rate);
    }
    EXPECT_EQ(throttle.admit_read(ann, 0).ms, 0);
    EXPECT_EQ(throttle.admit_write({quotas, "bob"}, 1, 0).ms, 0);
    EXPECT_EQ(throttle.admit_write(ann, 1, 6000).ms, 0);
}

TEST_F(ThrottleTest, ResponsesDelayReadsAndTimeDelaysAllRequests) {
    limit_ann(rights::Quota::consumer_byte_rate, 1000);
    limit_ann(rights::Quota::request_percentage, 1);
    throttle.charge_response(ann, 13'000, 0);
    EXPECT_EQ(throttle.admit_read(ann, 0).ms, 3000);
    EXPECT_EQ(throttle.admit_write(ann, 1, 0).ms, 0);
    throttle.charge_time(ann, std::chrono::seconds(1), 0);
    EXPECT_EQ(throttle.admit_read(ann, 0).ms, 3000);
    EXPECT_EQ(throttle.admit_write(ann, 1, 0).ms, 1000);
}

TEST_F(ThrottleTest, AQuotaForClientIdsAloneDoesNotApply) {
    quotas.set(rights::Quota::consumer_byte_rate, {std::nullopt, "", std::nullopt}, 1);
    throttle.charge_response(ann, 1'000'000, 0);
    EXPECT_EQ(throttle.admit_read(ann, 0).ms, 0);
}

}  // namespace
}  // namespace broker::schemas
