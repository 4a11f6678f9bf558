#include "broker/shard/log_limiter.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr auto later = LogLimiter::default_interval_ms;

TEST(LogLimiter, LogsALineOnceAndThenWithItsCount) {
    LogLimiter lines;
    EXPECT_EQ(lines.should_log("a", 0), 1);
    EXPECT_EQ(lines.should_log("a", 1), std::nullopt);
    EXPECT_EQ(lines.should_log("b", 1), 1);
    EXPECT_EQ(lines.should_log("a", later - 1), std::nullopt);
    EXPECT_EQ(lines.should_log("a", later), 3);
    EXPECT_EQ(lines.should_log("a", later + 1), std::nullopt);
}

TEST(LogLimiter, UsesTheGivenInterval) {
    LogLimiter lines(1000);
    EXPECT_EQ(lines.should_log("a", 0), 1);
    EXPECT_EQ(lines.should_log("a", 999), std::nullopt);
    EXPECT_EQ(lines.should_log("a", 1000), 2);
}

TEST(LogLimiter, IsBounded) {
    LogLimiter lines;
    for (size_t i = 0; i < LogLimiter::max_lines; ++i)
        EXPECT_EQ(lines.should_log(std::to_string(i), 0), 1);
    EXPECT_EQ(lines.should_log("one more", 0), std::nullopt);
    EXPECT_EQ(lines.should_log("one more", later), 1) << "the others are old";
}

}  // namespace
}  // namespace broker
