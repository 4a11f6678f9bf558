// Each planted fault is noticed, by its seed. To find seeds for new ones:
//     ./dev sim cluster --reseed
#include "common/base/sim/mutants.h"

#include <gtest/gtest.h>

#include "tests/cluster_sim/checks.h"

namespace cluster_sim {

int mutant = 0;  // the one that is on; 0: none

namespace {

TEST(ClusterMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& one) {
        Totals totals;
        return run_seed(one.seed, false, totals);
    });
}

}  // namespace
}  // namespace cluster_sim
