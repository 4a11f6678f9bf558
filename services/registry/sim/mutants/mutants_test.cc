// The simulation detects each mutant with the mutant's seed. To find seeds for new mutants:
//     ./dev sim registry --reseed
#include "common/base/sim/mutants.h"

#include <gtest/gtest.h>

#include "services/registry/sim/simulation.h"

namespace registry {

int mutant = 0;  // the active mutant; 0: none

namespace {

TEST(RegistryMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& entry) {
        return sim::Simulation(entry.seed, false).run();
    });
}

}  // namespace
}  // namespace registry
