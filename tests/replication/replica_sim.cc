// Runs seeds of the simulation of a replicated partition:
//     replica_sim (--seeds A..B | --fresh N)... [--trace]
// Prints what broke, with its seed, and totals; exits with 1 if anything did.
#include "common/base/sim/seeds.h"
#include "tests/replication/sim/simulation.h"

int main(int argc, char** argv) {
    using replica::sim::Simulation;
    Simulation::Totals all;
    const auto run = [&](uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto what = simulation.run();
        const auto t = simulation.totals();
        all.simulated_ms += t.simulated_ms;
        all.events += t.events;
        all.decisions += t.decisions;
        all.elections += t.elections;
        all.unclean += t.unclean;
        all.recoveries += t.recoveries;
        all.harms += t.harms;
        all.drills += t.drills;
        all.losses += t.losses;
        all.acks += t.acks;
        all.committed += t.committed;
        all.cuts += t.cuts;
        all.crashes += t.crashes;
        all.blackouts += t.blackouts;
        all.wipes += t.wipes;
        all.moves += t.moves;
        all.rots += t.rots;
        all.fills += t.fills;
        all.drains += t.drains;
        all.slow_disks += t.slow_disks;
        all.unregistrations += t.unregistrations;
        all.edited_files += t.edited_files;
        return what;
    };
    const auto totals = [&] {
        return std::vector<base::sim::Total>{{all.simulated_ms / 60'000, "simulated minutes"},
                                             {all.events, "events"},
                                             {all.decisions, "decisions"},
                                             {all.elections, "elections"},
                                             {all.recoveries, "of them by logs"},
                                             {all.unclean, "of them unclean"},
                                             {all.losses, "with a loss"},
                                             {all.acks, "acknowledged"},
                                             {all.committed, "committed"},
                                             {all.unregistrations, "unregistrations"},
                                             {all.edited_files, "edited files"},
                                             {all.cuts, "cuts of logs"},
                                             {all.crashes, "crashes"},
                                             {all.blackouts, "blackouts"},
                                             {all.wipes, "lost disks"},
                                             {all.harms, "damaged or old disks"},
                                             {all.drills, "drills"},
                                             {all.moves, "moves"},
                                             {all.rots, "damaged ranges"},
                                             {all.fills, "full disks"},
                                             {all.slow_disks, "slow disks"},
                                             {all.drains, "drains"}};
    };
    return base::sim::run_program("replica_sim", argc, argv, run, totals);
}
