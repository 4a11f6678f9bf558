#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/sim/seeds.h"

/// For simulations that are GoogleTest programs. Who links this has its main(), which takes
/// `--seeds A..B` and `--reseed` beside GoogleTest's own arguments.
namespace base::sim {

/// As many of the seeds of a release build as the address sanitizer has time for, which makes it
/// some ten times as slow.
constexpr uint64_t share_of(uint64_t seeds) {
#ifdef MOLDAU_SANITIZE_ADDRESS
    return seeds / 10;
#else
    return seeds;
#endif
}

/// Whether the program was asked for seeds of its own, rather than for what it runs by default.
bool seeds_asked();
/// Those that it was asked for, else 1..usual.
std::vector<Seeds> seeds_or(uint64_t usual);
/// Whether the program was started with `--reseed`.
bool is_reseeding();

/// Runs each seed. What `run` returns is how the seed failed, and fails the test; empty: it did
/// not. Five failures are enough. An exemption above its bound fails the test, too.
void expect_each(const std::vector<Seeds>&, Function<std::string(uint64_t seed)> run);

}  // namespace base::sim
