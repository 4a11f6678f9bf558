// Runs seeds of the simulation of the membership of streams groups (KIP-1071):
//     streams_group_sim (--seeds A..B | --fresh N)... [--trace]
// Prints each broken invariant with its seed, and totals; exits with 1 if there was one.
#include "services/groups/sim/program.h"
#include "services/groups/sim/streams_simulation.h"

int main(int argc, char** argv) {
    return groups::sim::run_program<groups::sim::StreamsSimulation>("streams_group_sim", argc,
                                                                    argv);
}
