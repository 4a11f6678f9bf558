#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/sim/seeds.h"
#include "common/base/status.h"

namespace base::sim {

/// A fault planted in a copy of the code under test, and the seed or the script that notices it.
struct Mutant {
    std::string name;
    uint64_t seed = 0;
    std::string script;  // empty: a seed
};

/// Runs a simulation with the seed or script of a mutant, and returns the violation that it found.
using RunMutant = Function<std::optional<std::string>(const Mutant&)>;

/// Tests a simulation: each mutant must be noticed by its seed or script, which must pass without
/// the mutant. `active` selects the enabled mutant, counting from 1; 0 is none. With `--reseed` it
/// calls find_seed() instead, and prints `mutant NAME: seed N` for tools/reseed.py.
void expect_noticed(const std::vector<Mutant>&, int& active, RunMutant run);

/// Returns a seed that notices the mutant with this number and passes without it. The mutant keeps
/// its seed if that still does. Otherwise the search tries `ranges`. By default it counts up both
/// from 1 and from the old seed, because some simulations choose their faults by a seed's range.
///
/// Returns an error if there is no such seed, or if one fails without the mutant, which is a bug.
Result<uint64_t> find_seed(Mutant, int number, int& active, RunMutant& run,
                           const std::vector<Seeds>& ranges);

}  // namespace base::sim
