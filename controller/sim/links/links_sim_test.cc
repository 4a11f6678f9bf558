// To run other seeds, or to find seeds for new mutants:
//     links_sim --gtest_filter='*Invariants' --seeds A..B
//     ./dev sim links --reseed
// A single seed prints its trace.
#include <gtest/gtest.h>

#include "common/base/sim/mutants.h"
#include "common/base/sim/seed_tests.h"
#include "controller/sim/links/simulation.h"

namespace controller {

int mutant = 0;  // the active mutant; 0: none

namespace {

TEST(LinkSimulation, KeepsItsInvariants) {
    const auto seeds = base::sim::seeds_or(base::sim::share_of(300));
    const bool trace = seeds.size() == 1 && seeds[0].first == seeds[0].last;
    sim::LinkSimulation::Totals all;
    base::sim::expect_each(seeds, [&](uint64_t seed) {
        sim::LinkSimulation simulation(seed, trace);
        const auto violation = simulation.run();
        all.promotions += simulation.totals().promotions;
        all.abandoned += simulation.totals().abandoned;
        all.failures += simulation.totals().failures;
        all.reversals += simulation.totals().reversals;
        return violation.value_or("");
    });
    if (base::sim::seeds_asked()) return;
    EXPECT_GT(all.promotions, 0u);
    EXPECT_GT(all.abandoned, 0u);
    EXPECT_GT(all.failures, 0u);
    EXPECT_GT(all.reversals, 0u);
}

TEST(LinkSimulation, NoticesMutants) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& entry) {
        return sim::LinkSimulation(entry.seed, false).run();
    });
}

}  // namespace
}  // namespace controller
