// A log under random schedules of appends, syncs, rolls, truncations, retention, faults and
// crashes. Replay: `log_sim --seeds 4711..4711`.
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <cstdio>
#include <string>

#include "common/base/sim/seed_tests.h"
#include "storage/sim/log_sim.h"

namespace storage {
namespace {

constexpr uint64_t seeds_by_default = base::sim::share_of(5000);

class LogSimTest : public testing::Test {
  protected:
    void SetUp() override {
        // Every recovery tells what it cut: of use for one seed only.
        const auto seeds = base::sim::seeds_or(seeds_by_default);
        if (seeds.size() > 1 || seeds[0].first != seeds[0].last)
            spdlog::set_level(spdlog::level::off);
    }
};

TEST_F(LogSimTest, EveryCrashImageHoldsWhatWasAcknowledged) {
    base::sim::expect_each(base::sim::seeds_or(seeds_by_default),
                           [](uint64_t seed) { return LogSim(seed, Mutant::none).run(); });
}

TEST_F(LogSimTest, EveryCrashImageHoldsWhatWasAcknowledgedWithAJournal) {
    base::sim::expect_each(base::sim::seeds_or(seeds_by_default),
                           [](uint64_t seed) { return LogSim(seed, Mutant::none, true).run(); });
}

TEST_F(LogSimTest, AWriteBackThatFailedBeforeIsNoWantOfDescriptors) {
    EXPECT_EQ(LogSim(213836, Mutant::none, true).run(), "");
}

TEST_F(LogSimTest, AFailedWriteBackThatAFullDiskRevealsCostsOnlyUnsyncedRecords) {
    EXPECT_EQ(LogSim(777110214839523, Mutant::none, true).run(), "");
}

TEST_F(LogSimTest, AppendsAfterAFailedWriteBackCostNoAcknowledgedRecord) {
    EXPECT_EQ(LogSim(507901, Mutant::none, true).run(), "");
}

/// How many seeds it takes until the harness's own fault is found; 0: never.
uint64_t seeds_to_catch(Mutant mutant, bool journaled = false) {
    constexpr uint64_t most = 400;
    for (uint64_t seed = 1; seed <= most; ++seed) {
        const std::string failure = LogSim(seed, mutant, journaled).run();
        if (failure.empty()) continue;
        std::printf("seed %lu: %s\n", seed, failure.substr(0, failure.find('\n')).c_str());
        return seed;
    }
    return 0;
}

TEST_F(LogSimTest, FindsADiskThatForgetsItsDirectories) {
    EXPECT_GT(seeds_to_catch(Mutant::no_directory_sync), 0u);
}

TEST_F(LogSimTest, FindsASyncThatNeverRan) {
    EXPECT_GT(seeds_to_catch(Mutant::synced_before_run), 0u);
}

TEST_F(LogSimTest, FindsAStartThatWasNeverSynced) {
    EXPECT_GT(seeds_to_catch(Mutant::start_not_synced), 0u);
}

TEST_F(LogSimTest, FindsACheckpointAheadOfTheDisk) {
    EXPECT_GT(seeds_to_catch(Mutant::checkpoint_ahead), 0u);
}

TEST_F(LogSimTest, FindsAbortedTransactionsThatWereNotStored) {
    EXPECT_GT(seeds_to_catch(Mutant::no_aborted_rows), 0u);
}

TEST_F(LogSimTest, FindsAbortedTransactionsOfRecordsThatWereTruncated) {
    EXPECT_GT(seeds_to_catch(Mutant::aborted_rows_stay), 0u);
}

TEST_F(LogSimTest, FindsMarkersThatARestartTakesForReplicated) {
    EXPECT_GT(seeds_to_catch(Mutant::markers_forgotten), 0u);
}

TEST_F(LogSimTest, FindsAJournalThatIsLost) {
    EXPECT_GT(seeds_to_catch(Mutant::journal_lost, true), 0u);
}

TEST_F(LogSimTest, FindsAHighWatermarkThatIsToldTooEarly) {
    EXPECT_GT(seeds_to_catch(Mutant::watermark_ahead), 0u);
}

}  // namespace
}  // namespace storage
