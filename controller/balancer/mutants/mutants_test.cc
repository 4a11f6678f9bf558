// The simulation detects each mutant with the mutant's seed. To find seeds for new mutants:
//     ./dev sim balancer --reseed
#include <gtest/gtest.h>

#include "common/base/sim/mutants.h"
#include "controller/balancer/sim/simulation.h"

namespace balancer {

int mutant = 0;  // the active mutant; 0: none

namespace {

TEST(BalancerMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& entry) {
        return sim::Simulation(entry.seed, false).run();
    });
}

}  // namespace
}  // namespace balancer
