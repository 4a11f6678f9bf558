// The simulation detects each mutant with the mutant's seed. To find seeds for new mutants:
//     ./dev sim group --reseed
#include <gtest/gtest.h>

#include "common/base/sim/mutants.h"
#include "services/groups/sim/consumer_simulation.h"
#include "services/groups/sim/share_simulation.h"
#include "services/groups/sim/simulation.h"
#include "services/groups/sim/streams_simulation.h"

namespace groups {

int mutant = 0;  // the active mutant; 0: none

namespace {

TEST(GroupMutants, AreNoticed) {
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& entry) {
        if (entry.name.starts_with("consumer_"))
            return sim::ConsumerSimulation(entry.seed, false).run();
        if (entry.name.starts_with("share_")) return sim::ShareSimulation(entry.seed, false).run();
        if (entry.name.starts_with("streams_"))
            return sim::StreamsSimulation(entry.seed, false).run();
        return sim::Simulation(entry.seed, false).run();
    });
}

}  // namespace
}  // namespace groups
