#include "storage/cleaner/settled.h"

#include <gtest/gtest.h>

namespace storage::cleaner {
namespace {

constexpr int64_t retention = 100;

TEST(Settled, FollowsTheCompactedOffsetAfterTheRetention) {
    Settled settled;
    EXPECT_TRUE(settled.update(10, 1000, retention));
    EXPECT_FALSE(settled.update(20, 1099, retention)) << "the first is waited for";
    EXPECT_EQ(settled.offset(), 0);
    EXPECT_TRUE(settled.update(20, 1100, retention));
    EXPECT_EQ(settled.offset(), 10);
    EXPECT_TRUE(settled.update(20, 1101, retention));
    EXPECT_TRUE(settled.update(20, 1201, retention));
    EXPECT_EQ(settled.offset(), 20);
}

TEST(Settled, AdvancesImmediatelyWithoutARetention) {
    Settled settled;
    EXPECT_TRUE(settled.update(10, 1000, 0));
    EXPECT_EQ(settled.offset(), 10);
}

/// For example by a leader that did not know yet that a replica is being repaired.
TEST(Settled, AnOffsetWithdrawnInTimeDoesNotCount) {
    Settled settled;
    settled.update(10, 1000, retention);
    settled.update(3, 1050, retention);
    settled.update(10, 1100, retention);
    EXPECT_EQ(settled.offset(), 3);
    settled.update(0, 1200, retention);
    EXPECT_EQ(settled.offset(), 3) << "for good";
}

TEST(Settled, AClockThatIsSetBackRestartsTheWait) {
    Settled settled;
    settled.update(10, 1000, retention);
    settled.update(10, 500, retention);
    settled.update(10, 599, retention);
    EXPECT_EQ(settled.offset(), 0);
    settled.update(10, 600, retention);
    EXPECT_EQ(settled.offset(), 10);
}

TEST(Settled, IsTruncatedWithTheLog) {
    Settled settled;
    settled.update(10, 1000, 0);
    EXPECT_FALSE(settled.truncate(10));
    EXPECT_TRUE(settled.truncate(7));
    EXPECT_EQ(settled.offset(), 7);
}

TEST(Settled, IsReadAsItWasStored) {
    Settled settled;
    settled.update(10, 1000, 0);
    settled.update(20, 1100, retention);
    auto text = settled.serialize();
    using namespace std::string_view_literals;
    EXPECT_EQ(text.substr(0, text.size() - 4),
              "\x01\0\0\0\0\0\0\0\x0a\0\0\0\0\0\0\0\x14\0\0\0\0\0\0\x04\x4c"sv)
        << "as docs/storage-format.md says";
    EXPECT_EQ(Settled::parse(text), settled);
    text[3] ^= 1;
    EXPECT_EQ(Settled::parse(text), Settled());
}

}  // namespace
}  // namespace storage::cleaner
