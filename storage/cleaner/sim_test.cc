// Compaction under random schedules of appends, transactions, truncations and crashes. Replay:
// `cleaner_sim --seeds 4711..4711`.
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <cstdio>

#include "common/base/sim/seed_tests.h"
#include "storage/cleaner/sim.h"
#include "storage/cleaner/sim_set.h"

namespace storage::cleaner {
namespace {

constexpr uint64_t seeds_by_default = base::sim::share_of(1500);

class CleaningSimTest : public testing::Test {
  protected:
    // Every recovery logs what it truncated.
    void SetUp() override { spdlog::set_level(spdlog::level::off); }
};

TEST_F(CleaningSimTest, ReadersFindTheLastValueOfEachKey) {
    base::sim::expect_each(base::sim::seeds_or(seeds_by_default),
                           [](uint64_t seed) { return CleaningSim(seed, Fault::none).run(); });
}

TEST_F(CleaningSimTest, ReadersFindTheLastValueOfEachKeyWithAJournal) {
    base::sim::expect_each(base::sim::seeds_or(seeds_by_default / 2), [](uint64_t seed) {
        return CleaningSim(seed, Fault::none, true).run();
    });
}

TEST_F(CleaningSimTest, ALogOpensAfterAPowerLossHasTornTheIndexOfAClosedSegment) {
    for (const uint64_t seed : {1228, 1886})
        EXPECT_EQ(CleaningSim(seed, Fault::none, true).run(), "") << seed;
}

TEST_F(CleaningSimTest, RowsFollowTheBytesInASetOfReplicas) {
    base::sim::expect_each(base::sim::seeds_or(seeds_by_default / 3),
                           [](uint64_t seed) { return ReplicaSetSim(seed, Fault::none).run(); });
}

/// A process that died right after installing a copy had not synced the directory. The next one
/// dropped the aborted transactions of the old segment, which then came back.
TEST_F(CleaningSimTest, ASegmentFoundByRecoveryIsDurable) {
    EXPECT_EQ(CleaningSim(417446, Fault::none).run(), "");
}

/// A marker that had raised its producer's epoch was removed once records of that epoch followed. A
/// power loss destroyed these, and the log forgot the producer.
TEST_F(CleaningSimTest, RecordsThatMayBeLostDoNotReplaceAMarker) {
    EXPECT_EQ(CleaningSim(782070, Fault::none).run(), "");
}

class PlantedFaultTest : public CleaningSimTest, public testing::WithParamInterface<Fault> {};

TEST_P(PlantedFaultTest, IsNoticed) {
    const bool journaled = GetParam() == Fault::recovery_point_lost;
    const bool of_set = GetParam() >= Fault::returning_log_kept;
    for (uint64_t seed = 1; seed <= 1000; ++seed) {
        const std::string failure = of_set ? ReplicaSetSim(seed, GetParam()).run()
                                           : CleaningSim(seed, GetParam(), journaled).run();
        if (failure.empty()) continue;
        std::printf("seed %lu: %s\n", seed, failure.substr(0, failure.find('\n')).c_str());
        return;
    }
    FAIL() << "in 1000 seeds";
}

INSTANTIATE_TEST_SUITE_P(Each, PlantedFaultTest,
                         testing::Values(Fault::uncommitted_counts, Fault::producers_unknown,
                                         Fault::clock_ahead, Fault::segment_skipped,
                                         Fault::copy_lost, Fault::no_directory_sync,
                                         Fault::replica_forgotten, Fault::recovery_point_lost,
                                         Fault::returning_log_kept, Fault::purged_not_inherited,
                                         Fault::unclean_leader_trusted));

}  // namespace
}  // namespace storage::cleaner
