// Each planted fault is noticed: by its seed, or by its script. To find seeds for new ones:
//     ./dev sim raft --reseed
#include <gtest/gtest.h>

#include "common/base/sim/mutants.h"
#include "common/base/source_tree.h"
#include "controller/raft/sim/script.h"
#include "controller/raft/sim/simulation.h"

namespace raft {

int mutant = 0;  // the one that is on; 0: none

namespace {

TEST(RaftMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& one) {
        if (one.script.empty()) return sim::Simulation(one.seed, false).run();
        return sim::run_script(base::source_tree("tests/scripts/raft/" + one.script));
    });
}

}  // namespace
}  // namespace raft
