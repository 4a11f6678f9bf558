// Each planted fault is noticed, by its seed. To find seeds for new ones:
//     ./dev sim replica --reseed
#include <gtest/gtest.h>

#include "common/base/sim/mutants.h"
#include "tests/replication/sim/simulation.h"

// Of the code with the faults, which this file is compiled for once each.
namespace MUTATED {
int mutant = 0;  // the one that is on; 0: none
}  // namespace MUTATED

namespace replica {
namespace {

TEST(ReplicaMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, MUTATED::mutant, [](const base::sim::Mutant& one) {
        return sim::Simulation(one.seed, false).run();
    });
}

}  // namespace
}  // namespace replica
