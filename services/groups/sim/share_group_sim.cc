// Runs seeds of the simulation of the membership of share groups (KIP-932):
//     share_group_sim (--seeds A..B | --fresh N)... [--trace]
// Prints each broken invariant with its seed, and totals; exits with 1 if there was one.
#include "services/groups/sim/program.h"
#include "services/groups/sim/share_simulation.h"

int main(int argc, char** argv) {
    return groups::sim::run_program<groups::sim::ShareSimulation>("share_group_sim", argc, argv);
}
