#include "common/base/trusted_time.h"

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr TimestampMs start_time = 1'700'000'000'000;
constexpr InstantMs minute = 60'000;
constexpr InstantMs hour = 60 * minute;
constexpr InstantMs day = 24 * hour;

/// Both clocks, read every five seconds as a broker does.
struct Clocks {
    void advance(InstantMs ms) {
        for (const InstantMs until = now + ms; now < until;) {
            now += 5000;
            read = time.read(now, true_time() + offset);
        }
    }
    TimestampMs true_time() const { return start_time + now; }
    /// The difference between the trusted time and the true time.
    InstantMs error() const { return read - true_time(); }

    TrustedTime time;
    InstantMs now = 0;
    InstantMs offset = 0;
    TimestampMs read = 0;
};

TEST(TrustedTime, IsTheWallClockAsLongAsThatIsSteady) {
    Clocks clocks;
    clocks.advance(day);
    EXPECT_EQ(clocks.error(), 0);
    for (const InstantMs correction : {-300, 100, 30'000}) {
        clocks.offset = correction;
        clocks.advance(5000);
        EXPECT_EQ(clocks.error(), correction);
    }
}

TEST(TrustedTime, IgnoresABriefForwardJump) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = 10 * day;
    clocks.advance(10'000);
    EXPECT_EQ(clocks.error(), 0);
    clocks.offset = 0;
    clocks.advance(5000);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, AcceptsALastingJump) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = 10 * day;
    clocks.advance(59 * minute);
    EXPECT_EQ(clocks.error(), 0);
    clocks.advance(2 * minute);
    EXPECT_EQ(clocks.error(), 10 * day);
}

TEST(TrustedTime, ASecondJumpRestartsTheConfirmation) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = 10 * day;
    clocks.advance(50 * minute);
    clocks.offset = 20 * day;
    clocks.advance(50 * minute);
    EXPECT_EQ(clocks.error(), 0);
    clocks.advance(11 * minute);
    EXPECT_EQ(clocks.error(), 20 * day);
}

TEST(TrustedTime, APausedProcessDoesNotConfirmAJump) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = 10 * day;
    clocks.advance(5000);
    clocks.now += 5 * hour;  // the process was paused, the machine was not
    clocks.advance(5000);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, AcceptsTheJumpAfterASuspend) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = 7 * day;  // the monotonic clock was paused too
    clocks.advance(hour + minute);
    EXPECT_EQ(clocks.error(), 7 * day);
}

TEST(TrustedTime, FollowsBackwardImmediatelyAndForwardAfterADelay) {
    Clocks clocks;
    clocks.advance(hour);
    clocks.offset = -10 * day;
    clocks.advance(5000);
    EXPECT_EQ(clocks.error(), -10 * day);
    clocks.offset = 0;
    clocks.advance(5000);
    EXPECT_EQ(clocks.error(), -10 * day);
    clocks.advance(hour + minute);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, ResumesFromTheLastTrustedTime) {
    Clocks clocks;
    clocks.time = TrustedTime(start_time - 30'000);
    clocks.offset = 10 * day;
    clocks.advance(5000);
    EXPECT_LT(clocks.error(), 0) << "a clock that is wrong from the start";
    clocks.offset = 0;
    clocks.advance(5000);
    EXPECT_EQ(clocks.error(), 0);

    Clocks after_a_week;
    after_a_week.time = TrustedTime(start_time - 7 * day);
    after_a_week.advance(50 * minute);
    EXPECT_LT(after_a_week.error(), -6 * day);
    after_a_week.advance(11 * minute);
    EXPECT_EQ(after_a_week.error(), 0);
}

TEST(ClusterTimeTest, AClockAheadOfTheClusterIsNeverTrusted) {
    constexpr TimestampMs cluster = 1'800'000'000'000, ahead = 86'400'000;
    TrustedTime time;
    time.set_cluster_time(0, cluster);
    InstantMs now = 0;
    for (; now < 2 * TrustedTime::confirm_ms; now += 5000)
        ASSERT_EQ(time.read(now, cluster + ahead + now), cluster + now);
    time.set_cluster_time(now, cluster + ahead + now);
    EXPECT_EQ(time.read(now, cluster + ahead + now), cluster + ahead + now);
}

}  // namespace
}  // namespace base
