#include "replication/dir_plan.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace replication::dir_plan {
namespace {

constexpr uint64_t gib = uint64_t{1} << 30;

/// Disks of 100 GiB, so that a GiB is a percent.
class DirPlanTest : public ::testing::Test {
  protected:
    void add_dirs(size_t count) {
        for (size_t i = 0; i < count; ++i)
            dirs.push_back({.path = "/" + std::to_string(i),
                            .volume = i,
                            .total_bytes = 100 * gib,
                            .free_bytes = 100 * gib});
    }
    void use(size_t dir, uint64_t bytes) {
        for (Dir& d : dirs)
            if (d.volume == dirs[dir].volume) d.free_bytes -= bytes;
    }
    void add(size_t dir, const std::vector<uint64_t>& sizes_gib) {
        for (const uint64_t size : sizes_gib) {
            replicas.push_back({{{1, 2}, static_cast<int32_t>(replicas.size())}, dir, size * gib});
            use(dir, size * gib);
        }
    }
    /// Carries out moves until there is none; each is noted as "partition>directory".
    std::string settle() {
        std::string out;
        for (moves = 0; moves < 1000; ++moves) {
            const auto move = next_move(dirs, replicas, 80);
            if (!move) break;
            reason = describe(*move, dirs, 80);
            replicas[static_cast<size_t>(move->id.index)].dir = move->to;
            use(move->to, move->bytes);
            use(move->from, 0 - move->bytes);
            out += std::to_string(move->id.index) + ">" + std::to_string(move->to) + " ";
        }
        return out;
    }

    std::vector<Dir> dirs;
    std::vector<Replica> replicas;
    size_t moves = 0;
    std::string reason;
};

TEST_F(DirPlanTest, EmptiesACordonedDirectoryLargestFirst) {
    add_dirs(3);
    add(0, {0, 5, 9});
    replicas[1].stays = true;
    dirs[0].cordoned = true;
    EXPECT_EQ(settle(), "2>1 1>2 0>2 ");
    EXPECT_EQ(reason, "/0 is cordoned");
}

TEST_F(DirPlanTest, FillsNoDirectoryThatIsCordonedFailedUnknownOrFull) {
    add_dirs(6);
    add(0, {10});
    dirs[0].cordoned = dirs[1].cordoned = dirs[2].failed = true;
    dirs[3].total_bytes = 0;
    use(4, 71 * gib);
    dirs[5].reserve_bytes = 91 * gib;
    EXPECT_EQ(settle(), "");
}

TEST_F(DirPlanTest, EvensOutClearlyFullerDirectories) {
    add_dirs(2);
    add(0, {5, 5});
    EXPECT_EQ(settle(), "");
    add(0, {30, 12});
    EXPECT_EQ(settle(), "3>1 0>1 1>1 ") << "the largest would reverse their order";
    EXPECT_EQ(reason, "/0 is 35% full, /1 17%");
}

TEST_F(DirPlanTest, RelievesADirectoryAboveTheLimit) {
    add_dirs(2);
    use(0, 35 * gib);
    use(1, 25 * gib);
    add(0, {50});
    EXPECT_EQ(settle(), "0>1 ");
    EXPECT_EQ(reason, "/0 is 85% full, balancer.max.disk.usage.percent=80");
}

TEST_F(DirPlanTest, LeavesPinnedStuckAndTinyReplicas) {
    add_dirs(2);
    add(0, {45, 45, 0});
    replicas[0].stays = replicas[1].stuck = true;
    EXPECT_EQ(settle(), "");
}

TEST_F(DirPlanTest, MovesWithinAFileSystemOnlyForACordon) {
    add_dirs(3);
    dirs[1].volume = dirs[2].volume = 0;
    add(0, {4, 3, 2});
    use(0, 80 * gib);
    EXPECT_EQ(settle(), "");
    dirs[0].cordoned = true;
    EXPECT_EQ(settle(), "0>1 1>2 2>2 ");
}

TEST_F(DirPlanTest, CountsSpaceThatIsStillBeingFreed) {
    add_dirs(2);
    add(0, {10, 10});
    add(1, {20});
    use(0, 20 * gib);
    dirs[0].freeing_bytes = 20 * gib;
    EXPECT_EQ(settle(), "");
    dirs[0].freeing_bytes = 0;
    EXPECT_EQ(settle(), "0>1 ");
}

TEST_F(DirPlanTest, ComesToRest) {
    size_t total = 0;
    for (uint32_t seed = 0; seed < 2000; ++seed) {
        std::mt19937 random(seed);
        dirs.clear();
        replicas.clear();
        add_dirs(2 + random() % 4);
        for (Dir& d : dirs) d.free_bytes = d.total_bytes = (50 + random() % 200) * gib;
        dirs[0].cordoned = random() % 4 == 0;
        for (int i = 0; i < 30; ++i) {
            const size_t dir = random() % dirs.size();
            const uint64_t size = random() % 40;
            if (size * gib < dirs[dir].free_bytes) add(dir, {size});
        }
        const auto before = dirs;
        settle();
        ASSERT_LE(moves, replicas.size()) << seed;
        total += moves;
        for (size_t i = 0; i < dirs.size(); ++i)
            ASSERT_GE(dirs[i].free_bytes, std::min(before[i].free_bytes, dirs[i].total_bytes / 5))
                << seed;
    }
    EXPECT_GT(total, 1000u);
}

}  // namespace
}  // namespace replication::dir_plan
