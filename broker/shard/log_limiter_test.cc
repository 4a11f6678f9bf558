#include "broker/shard/log_limiter.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr auto later = Repeated::every_ms;

TEST(Repeated, LogsALineOnceAndThenWithItsCount) {
    Repeated lines;
    EXPECT_EQ(lines.tell("a", 0), 1);
    EXPECT_EQ(lines.tell("a", 1), std::nullopt);
    EXPECT_EQ(lines.tell("b", 1), 1);
    EXPECT_EQ(lines.tell("a", later - 1), std::nullopt);
    EXPECT_EQ(lines.tell("a", later), 3);
    EXPECT_EQ(lines.tell("a", later + 1), std::nullopt);
}

TEST(Repeated, IsBounded) {
    Repeated lines;
    for (size_t i = 0; i < Repeated::most; ++i) EXPECT_EQ(lines.tell(std::to_string(i), 0), 1);
    EXPECT_EQ(lines.tell("one more", 0), std::nullopt);
    EXPECT_EQ(lines.tell("one more", later), 1) << "the others are old";
}

}  // namespace
}  // namespace broker
