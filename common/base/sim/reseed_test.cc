#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <set>

#include "common/base/sim/mutants.h"

namespace base::sim {
namespace {

using testing::HasSubstr;

/// A simulation with one mutant, which some seeds notice and some crash on.
struct FakeSimulation {
    std::set<uint64_t> noticing;
    std::set<uint64_t> crashing;
    std::set<uint64_t> always_failing;

    Result<uint64_t> find(uint64_t old_seed, const std::vector<Seeds>& ranges = {}) const {
        int active = 0;
        RunMutant run = [&](const Mutant& mutant) -> std::optional<std::string> {
            if (active == 1 && crashing.contains(mutant.seed)) std::abort();
            if (always_failing.contains(mutant.seed)) return "a bug";
            if (active == 1 && noticing.contains(mutant.seed)) return "the mutant";
            return std::nullopt;
        };
        return find_seed({.name = "fault", .seed = old_seed}, 1, active, run, ranges);
    }
};

TEST(FindSeed, KeepsASeedThatStillNotices) {
    EXPECT_EQ((FakeSimulation{.noticing = {2, 9}}.find(9).value()), 9U);
}

TEST(FindSeed, ReplacesASeedThatNoLongerNotices) {
    EXPECT_EQ((FakeSimulation{.noticing = {4, 12}}.find(9).value()), 4U);
}

TEST(FindSeed, GivesANewMutantASeed) {
    EXPECT_EQ((FakeSimulation{.noticing = {0, 3}}.find(0).value()), 3U);
}

TEST(FindSeed, SearchesTheRangeOfAHighSeed) {
    EXPECT_EQ((FakeSimulation{.noticing = {524'305}}.find(524'300).value()), 524'305U);
}

TEST(FindSeed, CountsACrashAsNoticing) {
    EXPECT_EQ((FakeSimulation{.crashing = {5}}.find(1).value()), 5U);
}

TEST(FindSeed, SearchesOnlyTheGivenRanges) {
    const FakeSimulation simulation{.noticing = {2, 21}};
    EXPECT_EQ(simulation.find(1, {{10, 12}, {20, 22}}).value(), 21U);
    EXPECT_THAT(simulation.find(1, {{10, 12}}).status().ToString(), HasSubstr("none of 4 seeds"));
}

TEST(FindSeed, ReportsASeedThatFailsWithoutTheMutant) {
    const FakeSimulation simulation{.noticing = {6}, .always_failing = {3}};
    EXPECT_THAT(simulation.find(1).status().ToString(), HasSubstr("seed 3 fails without"));
}

}  // namespace
}  // namespace base::sim
