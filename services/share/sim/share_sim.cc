// Runs seeds of the share simulation:
//     share_sim (--seeds A..B | --fresh N)... [--trace]
// Prints each violation with its seed, then totals. Exits with 1 if there was a violation.
#include "common/base/sim/seeds.h"
#include "services/share/sim/simulation.h"

int main(int argc, char** argv) {
    using share::sim::Simulation;
    Simulation::Totals all;
    const auto run = [&](uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto violation = simulation.run();
        const auto& t = simulation.totals();
        all.events += t.events;
        all.deliveries += t.deliveries;
        all.redeliveries += t.redeliveries;
        all.failovers += t.failovers;
        return violation;
    };
    const auto totals = [&] {
        return std::vector<base::sim::Total>{{all.events, "events"},
                                             {all.deliveries, "deliveries"},
                                             {all.redeliveries, "redeliveries"},
                                             {all.failovers, "failovers"}};
    };
    return base::sim::run_program("share_sim", argc, argv, run, totals);
}
