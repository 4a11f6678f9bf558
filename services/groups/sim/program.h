#pragma once
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/sim/seeds.h"
#include "services/groups/sim/harness.h"

namespace groups::sim {

/// The main() of a simulation of groups. It prints the totals that are not zero.
template <class Simulation>
int run_program(std::string_view name, int argc, char** argv) {
    using T = Harness::Totals;
    static constexpr auto counts = std::to_array<std::pair<uint64_t T::*, std::string_view>>(
        {{&T::events, "events"},
         {&T::records, "records"},
         {&T::compacted, "compacted"},
         {&T::generations, "generations"},
         {&T::assignments, "assignments"},
         {&T::removals, "removals"},
         {&T::upgrades, "upgrades"},
         {&T::downgrades, "downgrades"},
         {&T::state_calls, "state calls"},
         {&T::failovers, "failovers"},
         {&T::taken_over, "taken over"},
         {&T::commits, "commits"},
         {&T::transactions, "transactions"},
         {&T::expired, "expired"},
         {&T::dropped, "dropped"}});
    T all;
    const auto run = [&all](uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto broken = simulation.run();
        for (const auto& [count, of] : counts) all.*count += simulation.totals().*count;
        return broken;
    };
    const auto totals = [&all] {
        std::vector<base::sim::Total> list;
        for (const auto& [count, of] : counts)
            if (all.*count > 0) list.push_back({all.*count, of});
        return list;
    };
    return base::sim::run_program(name, argc, argv, run, totals);
}

}  // namespace groups::sim
