// Runs seeds of the simulation of a whole cluster:
//     cluster_sim (--seeds A..B | --fresh N)... [--trace]
#include "common/base/sim/seeds.h"
#include "tests/cluster_sim/checks.h"

int main(int argc, char** argv) {
    cluster_sim::Totals all;
    return base::sim::run_program(
        "cluster_sim", argc, argv,
        [&](uint64_t seed, bool trace) { return cluster_sim::run_seed(seed, trace, all); },
        [&] {
            return std::vector<base::sim::Total>{
                {all.simulated_ms / 60'000, "simulated minutes"},
                {all.faults, "faults"},
                {all.acknowledged, "acknowledged"},
                {all.outage_ms / 1000, "partition seconds of outage"},
                {all.outage_without_defences_ms / 1000, "without the defences"}};
        });
}
