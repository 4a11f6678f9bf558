#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"

namespace base::sim {

/// A fault planted in a copy of the code under test, and the seed or the script that notices it.
struct Mutant {
    std::string name;
    uint64_t seed = 0;
    std::string script;  // empty: a seed
};

/// Tests a simulation: each mutant must be noticed by its seed or script, which must pass without
/// the mutant. `active` selects the enabled mutant, counting from 1; 0 is none. `run` returns the
/// violation that it found. With `--seeds A..B`, prints the first seed that notices each mutant.
void expect_noticed(const std::vector<Mutant>&, int& active,
                    Function<std::optional<std::string>(const Mutant&)> run);

}  // namespace base::sim
