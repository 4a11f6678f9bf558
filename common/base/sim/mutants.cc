#include "common/base/sim/mutants.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "common/base/sim/seed_tests.h"

namespace base::sim {

namespace {

using Run = Function<std::optional<std::string>(const Mutant&)>;

/// Runs in a child process, because a failed CHECK also counts as noticing the mutant.
bool noticed(const Mutant& mutant, int number, int& active, Run& run) {
    std::fflush(stdout);
    const pid_t child = fork();
    if (child == 0) {
        if (!std::freopen("/dev/null", "w", stderr)) _exit(3);
        active = number;
        const auto violation = run(mutant);
        if (violation && seeds_asked()) std::printf("    %s\n", violation->c_str());
        std::fflush(stdout);
        _exit(violation ? 1 : 0);
    }
    int status = 0;
    waitpid(child, &status, 0);
    return !WIFEXITED(status) || WEXITSTATUS(status) != 0;
}

void find_seed(Mutant mutant, int number, int& active, Run& run) {
    for (const auto& seeds : seeds_or(0))
        for (mutant.seed = seeds.first; mutant.seed <= seeds.last; ++mutant.seed)
            if (noticed(mutant, number, active, run)) {
                std::printf("%s: seed %llu\n", mutant.name.c_str(),
                            static_cast<unsigned long long>(mutant.seed));
                return;
            }
    std::printf("%s: not noticed\n", mutant.name.c_str());
}

}  // namespace

void expect_noticed(const std::vector<Mutant>& mutants, int& active, Run run) {
    for (size_t i = 0; i < mutants.size(); ++i) {
        const auto& mutant = mutants[i];
        const int number = static_cast<int>(i) + 1;
        if (seeds_asked()) {
            if (mutant.script.empty()) find_seed(mutant, number, active, run);
            continue;
        }
        EXPECT_TRUE(noticed(mutant, number, active, run)) << mutant.name;
        EXPECT_EQ(run(mutant), std::nullopt) << mutant.name << " is off";
    }
}

}  // namespace base::sim
