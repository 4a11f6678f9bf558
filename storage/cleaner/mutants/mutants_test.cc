// Each planted fault is noticed, by its seed. To find seeds for new ones:
//     ./dev sim cleaner --reseed
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include "common/base/sim/mutants.h"
#include "storage/cleaner/sim.h"
#include "storage/cleaner/sim_set.h"

namespace storage::cleaner {

int mutant = 0;  // the active one; 0: none

namespace {

TEST(CleanerMutants, AreNoticed) {
    spdlog::set_level(spdlog::level::off);
    const std::vector<base::sim::Mutant> planted{
#include "mutants.inc"
    };
    base::sim::expect_noticed(planted, mutant, [](const base::sim::Mutant& one) {
        std::string failure = CleaningSim(one.seed, Fault::none).run();
        if (failure.empty()) failure = ReplicaSetSim(one.seed, Fault::none).run();
        return failure.empty() ? std::nullopt
                               : std::optional(failure.substr(0, failure.find('\n')));
    });
}

}  // namespace
}  // namespace storage::cleaner
