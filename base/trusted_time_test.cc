#include "base/trusted_time.h"

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr TimestampMs began = 1'700'000'000'000;
constexpr InstantMs minute = 60'000;
constexpr InstantMs hour = 60 * minute;
constexpr InstantMs day = 24 * hour;

/// Both clocks, read every five seconds as a broker does.
struct Clocks {
    void pass(InstantMs ms) {
        for (const InstantMs until = now + ms; now < until;) {
            now += 5000;
            read = time.read(now, right() + off);
        }
    }
    TimestampMs right() const { return began + now; }
    /// The difference between the trusted time and the true time.
    InstantMs error() const { return read - right(); }

    TrustedTime time;
    InstantMs now = 0;
    InstantMs off = 0;
    TimestampMs read = 0;
};

TEST(TrustedTime, IsTheWallClockAsLongAsThatIsSteady) {
    Clocks clocks;
    clocks.pass(day);
    EXPECT_EQ(clocks.error(), 0);
    for (const InstantMs correction : {-300, 100, 30'000}) {
        clocks.off = correction;
        clocks.pass(5000);
        EXPECT_EQ(clocks.error(), correction);
    }
}

TEST(TrustedTime, AJumpThatGoesBackWasNone) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = 10 * day;
    clocks.pass(10'000);
    EXPECT_EQ(clocks.error(), 0);
    clocks.off = 0;
    clocks.pass(5000);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, AJumpThatLastsIsBelieved) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = 10 * day;
    clocks.pass(59 * minute);
    EXPECT_EQ(clocks.error(), 0);
    clocks.pass(2 * minute);
    EXPECT_EQ(clocks.error(), 10 * day);
}

TEST(TrustedTime, ASecondJumpHasToLastAsLong) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = 10 * day;
    clocks.pass(50 * minute);
    clocks.off = 20 * day;
    clocks.pass(50 * minute);
    EXPECT_EQ(clocks.error(), 0);
    clocks.pass(11 * minute);
    EXPECT_EQ(clocks.error(), 20 * day);
}

TEST(TrustedTime, WhoWasStoppedHasSeenNothingMeanwhile) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = 10 * day;
    clocks.pass(5000);
    clocks.now += 5 * hour;  // the process was paused, the machine was not
    clocks.pass(5000);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, ASuspendedMachineIsBelievedAfterAWhile) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = 7 * day;  // the monotonic clock was paused too
    clocks.pass(hour + minute);
    EXPECT_EQ(clocks.error(), 7 * day);
}

TEST(TrustedTime, FollowsBackAtOnceAndAheadAgainAfterAWhile) {
    Clocks clocks;
    clocks.pass(hour);
    clocks.off = -10 * day;
    clocks.pass(5000);
    EXPECT_EQ(clocks.error(), -10 * day);
    clocks.off = 0;
    clocks.pass(5000);
    EXPECT_EQ(clocks.error(), -10 * day);
    clocks.pass(hour + minute);
    EXPECT_EQ(clocks.error(), 0);
}

TEST(TrustedTime, AStartGoesOnFromWhatWasKnownBefore) {
    Clocks clocks;
    clocks.time = TrustedTime(began - 30'000);
    clocks.off = 10 * day;
    clocks.pass(5000);
    EXPECT_LT(clocks.error(), 0) << "a clock that is wrong from the start";
    clocks.off = 0;
    clocks.pass(5000);
    EXPECT_EQ(clocks.error(), 0);

    Clocks after_a_week;
    after_a_week.time = TrustedTime(began - 7 * day);
    after_a_week.pass(50 * minute);
    EXPECT_LT(after_a_week.error(), -6 * day);
    after_a_week.pass(11 * minute);
    EXPECT_EQ(after_a_week.error(), 0);
}

}  // namespace
}  // namespace base
