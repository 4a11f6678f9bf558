// Runs seeds of the balancer's simulation:
//     balancer_sim (--seeds A..B | --fresh N)... [--trace]
#include "common/base/sim/seeds.h"
#include "controller/balancer/sim/simulation.h"

int main(int argc, char** argv) {
    using balancer::sim::Simulation;
    Simulation::Totals all;
    const auto run = [&](uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto failure = simulation.run();
        const auto& t = simulation.totals();
        all.plans += t.plans;
        all.moves += t.moves;
        all.elections += t.elections;
        all.swaps += t.swaps;
        all.cancellations += t.cancellations;
        all.stalls += t.stalls;
        return failure;
    };
    const auto totals = [&] {
        return std::vector<base::sim::Total>{{all.plans, "plans"},
                                             {all.moves, "replica moves"},
                                             {all.elections, "leader moves"},
                                             {all.swaps, "of them for load"},
                                             {all.cancellations, "cancellations"},
                                             {all.stalls, "lasting stalls"}};
    };
    return base::sim::run_program("balancer_sim", argc, argv, run, totals);
}
