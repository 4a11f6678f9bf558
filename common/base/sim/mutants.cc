#include "common/base/sim/mutants.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "common/base/check.h"
#include "common/base/sim/seed_tests.h"

namespace base::sim {

namespace {

/// A search tries this many seeds from each of its two starting points, unless it is given ranges.
constexpr uint64_t search_length = 50'000;
constexpr uint64_t progress_interval = 1'000;
/// A mutant may make a simulation loop forever. A search passes over such a seed.
constexpr unsigned search_timeout_seconds = 60;

/// Runs in a child process, because a failed CHECK also counts as noticing the mutant.
bool noticed(const Mutant& mutant, int number, int& active, RunMutant& run) {
    std::fflush(stdout);
    const pid_t child = fork();
    CHECK(child >= 0);
    if (child == 0) {
        if (!std::freopen("/dev/null", "w", stderr)) _exit(3);
        if (is_reseeding()) alarm(search_timeout_seconds);
        active = number;
        _exit(run(mutant) ? 1 : 0);
    }
    int status = 0;
    waitpid(child, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) != 0 : WTERMSIG(status) != SIGALRM;
}

/// Returns the first seed of a search, in the order that find_seed() describes, that `is_found`.
std::optional<uint64_t> search(uint64_t old_seed, const std::vector<Seeds>& ranges,
                               Function<bool(uint64_t)> is_found) {
    if (old_seed != 0 && is_found(old_seed)) return old_seed;
    for (const auto& range : ranges)
        for (uint64_t seed = range.first; seed <= range.last; ++seed)
            if (is_found(seed)) return seed;
    for (uint64_t step = 1; ranges.empty() && step <= search_length; ++step) {
        if (is_found(step)) return step;
        if (old_seed > search_length && is_found(old_seed + step)) return old_seed + step;
    }
    return std::nullopt;
}

void reseed(const Mutant& mutant, int number, int& active, RunMutant& run) {
    const auto seed =
        find_seed(mutant, number, active, run, seeds_asked() ? seeds_or(0) : std::vector<Seeds>{});
    if (seed.ok())
        std::printf("mutant %s: seed %s\n", mutant.name.c_str(), std::to_string(*seed).c_str());
    else ADD_FAILURE() << mutant.name << ": " << seed.status().message();
    std::fflush(stdout);
}

}  // namespace

Result<uint64_t> find_seed(Mutant mutant, int number, int& active, RunMutant& run,
                           const std::vector<Seeds>& ranges) {
    uint64_t tried = 0;
    const auto found = search(mutant.seed, ranges, [&](uint64_t seed) {
        if (++tried % progress_interval == 0)
            std::printf("%s: tried %s seeds\n", mutant.name.c_str(), std::to_string(tried).c_str());
        mutant.seed = seed;
        return noticed(mutant, number, active, run);
    });
    if (!found)
        return not_found("none of " + std::to_string(tried) +
                         " seeds notices it; try others with --seeds A..B, or make the "
                         "simulation reach the fault");
    if (noticed(mutant, 0, active, run))
        return internal("seed " + std::to_string(*found) +
                        " fails without the mutant; fix that first");
    return *found;
}

void expect_noticed(const std::vector<Mutant>& mutants, int& active, RunMutant run) {
    for (size_t i = 0; i < mutants.size(); ++i) {
        const auto& mutant = mutants[i];
        const int number = static_cast<int>(i) + 1;
        if (is_reseeding() && mutant.script.empty()) {
            reseed(mutant, number, active, run);
            continue;
        }
        EXPECT_TRUE(noticed(mutant, number, active, run))
            << mutant.name << " is not noticed"
            << (mutant.script.empty() ? "; ./dev sim NAME --reseed finds another seed" : "");
        EXPECT_EQ(run(mutant), std::nullopt) << mutant.name << " is off";
    }
}

}  // namespace base::sim
