// Runs seeds of the group simulation:
//     group_sim (--seeds A..B | --fresh N)... [--trace]
// Prints what broke, with its seed, and totals; exits with 1 if anything did.
#include "services/groups/sim/program.h"
#include "services/groups/sim/simulation.h"

int main(int argc, char** argv) {
    return groups::sim::run_program<groups::sim::Simulation>("group_sim", argc, argv);
}
