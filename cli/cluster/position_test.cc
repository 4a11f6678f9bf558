#include "cli/cluster/position.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

using PositionKind = Position::Kind;

constexpr base::TimestampMs kMarchFirst = 1'772'323'200'000;  // 2026-03-01T00:00:00Z
constexpr int64_t kHourMs = 3'600'000;

Position position_of(const std::string& text) {
    const auto position = Position::parse(text, kMarchFirst);
    EXPECT_TRUE(position.ok()) << text;
    return position.value_or(Position{});
}

void expect_time(const std::string& text, base::TimestampMs time) {
    EXPECT_EQ(position_of(text), (Position{PositionKind::time, time})) << text;
}

TEST(Position, ParsesOffsets) {
    EXPECT_EQ(position_of("beginning"), (Position{PositionKind::beginning, 0}));
    EXPECT_EQ(position_of("earliest"), position_of("beginning"));
    EXPECT_EQ(position_of("end"), (Position{PositionKind::end, 0}));
    EXPECT_EQ(position_of("latest"), position_of("end"));
    EXPECT_EQ(position_of("42"), (Position{PositionKind::offset, 42}));
    EXPECT_EQ(position_of("-10"), (Position{PositionKind::before_end, 10}));
}

TEST(Position, DistinguishesSecondsFromMilliseconds) {
    expect_time("@1700000000", 1'700'000'000'000);
    expect_time("@1700000000123", 1'700'000'000'123);
    expect_time("@0", 0);
    expect_time("@5000ms", 5000);
    expect_time("@5s", 5000);
}

TEST(Position, CountsAgesBackFromNow) {
    for (const char* text : {"-1h", "1h", "@-1h", "-60m", "-3600s", "-3600000ms", "-59m60s"})
        expect_time(text, kMarchFirst - kHourMs);
    expect_time("-1w2d", kMarchFirst - 9 * 24 * kHourMs);
}

TEST(Position, ParsesDatesAsUtcUnlessTheyHaveAZone) {
    expect_time("2026-03-01", kMarchFirst);
    for (const char* text :
         {"2026-03-01T14:00", "2026-03-01 14:00", "2026-03-01T14:00:00Z", "@2026-03-01T14:00:00",
          "2026-03-01T15:00+01:00", "2026-03-01 09:00:00 -0500", "2026-03-01 14:00:00 UTC"})
        expect_time(text, kMarchFirst + 14 * kHourMs);
    expect_time("2026-03-01T00:00:00.250", kMarchFirst + 250);
}

TEST(Position, NeverYieldsANegativeTimestamp) {
    for (const char* text : {"1969-12-31T23:59:59.999", "-100000d", "-4000000000w"})
        expect_time(text, 0);
}

TEST(Position, RejectsAllElse) {
    for (const char* text :
         {"", "@", "-", "@-1", "--1", "+1", "middle", "1x", "-h", "-1h30", "-1.5h", "1 ",
          "99999999999999999999", "@1700000000000000000", "@1700000000000s", "2026-02-30",
          "01-03-26", "2026-03-01T25:00", "infinite-future"})
        EXPECT_TRUE(absl::IsInvalidArgument(Position::parse(text, kMarchFirst).status())) << text;
}

TEST(Position, IsOrderedOnlyWithinItsKind) {
    EXPECT_TRUE(position_of("-1h").comes_after(position_of("-2h")));
    EXPECT_TRUE(position_of("-5").comes_after(position_of("-10")));
    EXPECT_FALSE(position_of("-10").comes_after(position_of("-5")));
    EXPECT_FALSE(position_of("5").comes_after(position_of("5")));
    EXPECT_FALSE(position_of("-1h").comes_after(position_of("5")));
}

TEST(Position, IsLimitedToThePartition) {
    constexpr OffsetRange range{20, 100};
    for (const auto& [text, offset] : {std::pair{"beginning", 20},
                                       {"end", 100},
                                       {"50", 50},
                                       {"500", 100},
                                       {"3", 20},
                                       {"-10", 90},
                                       {"-9223372036854775807", 20}})
        EXPECT_EQ(offset_in(range, position_of(text)), offset) << text;
    EXPECT_EQ(offset_in(range, position_of("-1h"), 30), 30);
    EXPECT_EQ(offset_in(range, position_of("-1h"), -1), 100);
}

}  // namespace
}  // namespace cli
