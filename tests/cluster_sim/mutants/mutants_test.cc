// Each planted fault is noticed, by its seed. To find seeds for new ones:
//     ./dev sim cluster --reseed
#include "common/base/sim/mutants.h"

#include <gtest/gtest.h>

#include <map>

#include "tests/cluster_sim/checks.h"

namespace cluster_sim {

int mutant = 0;  // the one that is on; 0: none

namespace {

/// These scenarios are so rare among the random ones that a search for their seeds takes too long.
const std::map<std::string, Scenario> kScripts{
    {"a_voter_returns_to_a_hung_leader",
     {.faults = {{Fault::crash, {1}, 400, 25'000},
                 {Fault::hung_writes, {Fault::kActiveController}, 9000, 45'000}}}}};

/// The seeds vary only the timing.
Violation run_script(const std::string& name, Totals& totals) {
    for (uint64_t seed = 1; seed <= 8; ++seed)
        if (auto violation = run_scenario(kScripts.at(name), seed, false, totals)) return violation;
    return std::nullopt;
}

TEST(ClusterMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& one) {
        Totals totals;
        return one.script.empty() ? run_seed(one.seed, false, totals)
                                  : run_script(one.script, totals);
    });
}

}  // namespace
}  // namespace cluster_sim
