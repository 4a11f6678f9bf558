// Runs seeds of the simulation of consumer groups (KIP-848):
//     consumer_group_sim (--seeds A..B | --fresh N)... [--trace]
// Prints each broken invariant with its seed, and totals; exits with 1 if there was one.
#include "services/groups/sim/consumer_simulation.h"
#include "services/groups/sim/program.h"

int main(int argc, char** argv) {
    return groups::sim::run_program<groups::sim::ConsumerSimulation>("consumer_group_sim", argc,
                                                                     argv);
}
