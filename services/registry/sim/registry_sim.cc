// Runs seeds of the registry's simulation:
//     registry_sim (--seeds A..B | --fresh N)... [--trace]
#include "common/base/sim/seeds.h"
#include "services/registry/sim/simulation.h"

int main(int argc, char** argv) {
    registry::sim::Totals all;
    const auto run = [&](uint64_t seed, bool trace) {
        registry::sim::Simulation simulation(seed, trace);
        std::optional<std::string> violation = simulation.run();
        const registry::sim::Totals& one = simulation.totals();
        all.requests += one.requests;
        all.appends += one.appends;
        all.conflicts += one.conflicts;
        all.lost_responses += one.lost_responses;
        all.restarts += one.restarts;
        all.missed_tombstones += one.missed_tombstones;
        all.stale_responses += one.stale_responses;
        return violation;
    };
    return base::sim::run_program("registry_sim", argc, argv, run, [&] {
        return std::vector<base::sim::Total>{{all.requests, "requests"},
                                             {all.appends, "appends"},
                                             {all.conflicts, "conflicts"},
                                             {all.lost_responses, "lost responses"},
                                             {all.restarts, "restarts"},
                                             {all.missed_tombstones, "missed tombstones"},
                                             {all.stale_responses, "stale responses"}};
    });
}
