#include "common/base/sim/seed_tests.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <string_view>

#include "common/base/sim/exemption.h"

namespace base::sim {

namespace {

std::vector<Seeds> own_seeds;
bool reseeding = false;

}  // namespace

bool seeds_asked() { return !own_seeds.empty(); }

std::vector<Seeds> seeds_or(uint64_t usual) {
    return seeds_asked() ? own_seeds : std::vector<Seeds>{{1, usual}};
}

bool is_reseeding() { return reseeding; }

void expect_each(const std::vector<Seeds>& ranges, Function<std::string(uint64_t)> run) {
    Exemption::reset_all();
    uint64_t ran = 0;
    int failed = 0;
    for (const auto& seeds : ranges) {
        for (uint64_t seed = seeds.first; seed <= seeds.last && failed < 5; ++seed, ++ran) {
            const std::string failure = run(seed);
            if (failure.empty()) continue;
            ++failed;
            ADD_FAILURE() << "seed " << seed << ": " << failure;
        }
    }
    EXPECT_TRUE(Exemption::report_all(ran)) << "an exemption exceeds its bound";
}

}  // namespace base::sim

int main(int argc, char** argv) {
    testing::InitGoogleTest(&argc, argv);
    const auto* const end = std::remove(argv + 1, argv + argc, std::string_view("--reseed"));
    base::sim::reseeding = end != argv + argc;
    const auto asked = base::sim::asked_for(static_cast<int>(end - argv), argv);
    if (!asked || asked->trace) {
        std::fprintf(stderr, "usage: %s [--seeds A..B | --fresh N]... [--reseed]\n", argv[0]);
        return 2;
    }
    base::sim::own_seeds = asked->seeds;
    return RUN_ALL_TESTS();
}
