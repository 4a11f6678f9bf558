#include "storage/journal/space.h"

#include <gtest/gtest.h>

namespace storage::journal {
namespace {

constexpr uint64_t side_bytes = 6 * block_bytes;

/// Adds frames until the side is full, and returns their number.
int fill(Space& space) {
    int count = 0;
    for (; space.has_room(block_bytes); ++count) space.add(block_bytes);
    return count;
}

TEST(Space, SwitchesSidesOnceTheOtherIsWrittenBack) {
    Space space(side_bytes, {}, 1);
    EXPECT_EQ(fill(space), 4);
    ASSERT_TRUE(space.can_switch_sides());
    EXPECT_EQ(space.release().header.oldest, 1u);
    space.switch_sides();
    const auto next = space.add(block_bytes);
    EXPECT_EQ(next.position, side_bytes);
    EXPECT_EQ(next.header.number, 6u);
    fill(space);
    EXPECT_FALSE(space.can_switch_sides());
    space.set_written_back(4);
    EXPECT_FALSE(space.can_switch_sides());
    space.set_written_back(5);
    EXPECT_TRUE(space.can_switch_sides());
    EXPECT_EQ(space.release().header.oldest, 6u);
    space.switch_sides();
    EXPECT_EQ(space.add(block_bytes).position, 0u);
}

TEST(Space, NothingIsNeededOnceAllIsWrittenBack) {
    Space space(side_bytes, {}, 1);
    EXPECT_FALSE(space.needed());
    space.add(block_bytes);
    EXPECT_TRUE(space.needed());
    space.set_written_back(space.newest());
    EXPECT_TRUE(space.needed()) << "no frame says so yet";
    const auto release = space.release();
    EXPECT_FALSE(space.needed());
    EXPECT_FALSE((Newest{.end = 2 * block_bytes, .header = release.header}.needed()));
}

/// After a crash between a release and the switch, the next start needs space for its own release.
TEST(Space, HasSpaceToReleaseAfterACrashBeforeTheSwitch) {
    Space space(side_bytes, {}, 1);
    fill(space);
    const auto last = space.release();
    ASSERT_TRUE((Newest{.header = last.header}.needed()));
    Space after(side_bytes, {0, 5 * block_bytes, last.header}, 2);
    const auto release = after.release();
    EXPECT_EQ(release.position, 5 * block_bytes);
    EXPECT_EQ(release.header.writer_id, 2u);
    EXPECT_EQ(release.header.previous_writer_id, 1u);
    EXPECT_FALSE(after.has_room(block_bytes));
    EXPECT_TRUE(after.released() && after.can_switch_sides());
}

}  // namespace
}  // namespace storage::journal
