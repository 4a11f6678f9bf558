#include "replication/placement.h"

#include <gtest/gtest.h>

#include <array>

namespace replication {
namespace {

base::TopicPartition placed(int32_t index) { return {{1, 2}, index}; }

TEST(Placement, ChoosesTheDirectoryWithTheFewestPartitions) {
    Placement placement(2);
    const std::array<Placement::Candidate, 2> dirs{{{.free_bytes = 100}, {.free_bytes = 900}}};
    for (int32_t i = 0; i < 2; ++i) placement.assign(placed(i), 1);
    EXPECT_EQ(placement.choose(placed(2), dirs), 0u);
    EXPECT_EQ(placement.choose(placed(3), dirs), 0u);
    EXPECT_EQ(placement.choose(placed(4), dirs), 1u) << "free space breaks the tie";
    for (int32_t i = 0; i < 2; ++i) placement.remove(placed(i));
    EXPECT_EQ(placement.choose(placed(5), dirs), 1u);
}

TEST(Placement, AvoidsFullAndFailedDirectories) {
    Placement placement(3);
    std::array<Placement::Candidate, 3> dirs{{{.failed = true}, {.full = true}, {}}};
    for (int32_t i = 0; i < 3; ++i) EXPECT_EQ(placement.choose(placed(i), dirs), 2u);
    dirs[2].failed = true;
    EXPECT_EQ(placement.choose(placed(3), dirs), 1u);
}

TEST(Placement, PrefersASlowDirectoryOnlyToACordonedOne) {
    Placement placement(2);
    std::array<Placement::Candidate, 2> dirs{{{.slow = true}, {}}};
    for (int32_t i = 0; i < 2; ++i) EXPECT_EQ(placement.choose(placed(i), dirs), 1u);
    dirs[1].cordoned = true;
    EXPECT_EQ(placement.choose(placed(2), dirs), 0u);
}

TEST(Placement, UsesACordonedDirectoryOnlyIfNoOtherIsUsable) {
    Placement placement(2);
    std::array<Placement::Candidate, 2> dirs{{{.cordoned = true, .requested = true}, {}}};
    for (int32_t i = 0; i < 2; ++i) EXPECT_EQ(placement.choose(placed(i), dirs), 1u);
    dirs[1].full = true;
    EXPECT_EQ(placement.choose(placed(2), dirs), 0u);
}

}  // namespace
}  // namespace replication
