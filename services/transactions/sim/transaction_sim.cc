// Runs seeds of the transaction simulation:
//     transaction_sim (--seeds A..B | --fresh N)... [--trace]
// Prints each violation with its seed, then totals. Exits with 1 if there was a violation.
#include "common/base/sim/seeds.h"
#include "services/transactions/sim/simulation.h"

int main(int argc, char** argv) {
    using transactions::sim::Simulation;
    Simulation::Totals all;
    const auto run = [&](uint64_t seed, bool trace) {
        Simulation simulation(seed, trace);
        auto violation = simulation.run();
        const auto& t = simulation.totals();
        all.events += t.events;
        all.records += t.records;
        all.transactions += t.transactions;
        all.commits += t.commits;
        all.failovers += t.failovers;
        return violation;
    };
    const auto totals = [&] {
        return std::vector<base::sim::Total>{{all.events, "events"},
                                             {all.records, "records"},
                                             {all.transactions, "transactions"},
                                             {all.commits, "commits"},
                                             {all.failovers, "failovers"}};
    };
    return base::sim::run_program("transaction_sim", argc, argv, run, totals);
}
