#include "cli/lab/scenario/compound_faults.h"

#include <algorithm>
#include <array>
#include <vector>

#include "cli/lab/scenario/drawing.h"

namespace lab {
namespace {

constexpr std::array disk_damages{
    "flip a bit in the tail of WHO\n",    "truncate the tail of WHO\n",
    "flip a bit in the journal of WHO\n", "zero the journal of WHO\n",
    "remove the journal of WHO\n",        "flip a bit in the store of WHO\n",
    "remove a segment of WHO\n",          "remove a file of WHO\n"};

/// Their effect shows only while the cluster has a quorum, so they come first.
constexpr std::array first_faults{"slow the disk of WHO to 500ms\n",
                                  "fill the disk of WHO\n",
                                  "cut WHO from all\n",
                                  "kill WHO\n",
                                  "pause WHO\n",
                                  "silence WHO\n"};
constexpr std::array further_faults{"kill WHO\n", "pause WHO\n", "silence WHO\n",
                                    "lose power of WHO\n"};

/// They neither wait until all replicas are in sync, nor need their broker to have a replica.
constexpr std::array faults_during_moves{"kill WHO\n",         "stop WHO\n",
                                         "pause WHO\n",        "silence WHO\n",
                                         "cut WHO from all\n", "lose power of WHO\n"};

constexpr const char* await_service =
    "wait until led, at most 1m\nwait until flowing, at most 2m\n";

const char* harm_of(Fate fate, std::mt19937_64& random) {
    if (fate == Fate::blank) return "lose the disk of WHO\n";
    if (fate == Fate::restored) return "restore the disk of WHO\n";
    return fate == Fate::damaged ? pick_line(disk_damages, random) : "";
}

/// The brokers from `founders` on were added. They are the targets of the moves, or their sources.
std::string fault_during_moves(int founders, int brokers, std::mt19937_64& random) {
    const auto broker_in = [&](int first, int end) {
        return "broker " + std::to_string(first + random() % static_cast<uint64_t>(end - first));
    };
    const std::array<std::string, 3> victims{"the controller", broker_in(0, founders),
                                             broker_in(founders, brokers)};
    const std::string& victim = victims[random() % victims.size()];
    const char* fault =
        random() % 8 == 0 ? "lose power of all\n" : pick_line(faults_during_moves, random);
    // Some faults outlast the balancer's failure timeout.
    const uint64_t away_ms = 750 * (random() % 9);
    return "wait until moving, at most 2m\n" + apply_to(fault, victim) + "load " +
           std::to_string(away_ms) + "ms\nheal\n" + await_service;
}

}  // namespace

std::string random_power_loss(Fate fate, int brokers, std::mt19937_64& random) {
    const std::vector<std::string> order = shuffled_brokers(brokers, random);
    const bool stays_down = fate == Fate::late || fate == Fate::dark;
    const std::string& victim = stays_down ? order.back() : order[random() % order.size()];
    std::string out = await_in_sync;
    if (fate == Fate::restored) out += "back up the disk of " + victim + "\nload 3s\n";
    if (random() % 2 == 0) out += slow_all_disks;
    out += "lose power of all\nsilence all\n" + apply_to(harm_of(fate, random), victim);
    for (const std::string& next : order) {
        const bool is_last = next == order.back();
        if (is_last && next == victim) out += await_service;
        if (next != order.front()) out += short_load(random);
        if (is_last && fate == Fate::dark) out += "load 3s\nlose the disk of " + victim + "\n";
        out += "start " + next + "\n";
    }
    return victim == order.back() ? out : out + await_service;
}

std::string random_overlapping_faults(int count, int brokers, std::mt19937_64& random) {
    const std::vector<std::string> order = shuffled_brokers(brokers, random);
    const char* first = pick_line(first_faults, random);
    std::string out = await_in_sync + apply_to(first, order.front());
    const size_t faults = std::min(static_cast<size_t>(count), order.size());
    const size_t harmed = 1 + random() % (2 * faults);  // often none
    for (size_t i = 1; i < faults; ++i) {
        out += await_effects + short_load(random);
        if (i != harmed) {
            out += apply_to(pick_line(further_faults, random), order[i]);
            continue;
        }
        const Fate fate = random() % 4 == 0 ? Fate::blank : Fate::damaged;
        out += apply_to(std::string("lose power of WHO\n") + harm_of(fate, random), order[i]);
    }
    return out;
}

std::string random_resize(Resize resize, int brokers, std::mt19937_64& random) {
    const int grown =
        brokers + 1 + (resize == Resize::lose_one ? 0 : static_cast<int>(random() % 3));
    const std::string added =
        "brokers " + std::to_string(brokers) + " to " + std::to_string(grown - 1) + "\n";
    std::string out = await_in_sync + ("add " + added);
    out += fault_during_moves(brokers, grown, random);
    if (resize == Resize::lose_one)
        return out + await_balance + "destroy " + added + "wait until moving, at most 2m\n" +
               apply_to(pick_line(further_faults, random), "the controller") + short_load(random) +
               "heal\n" + await_balance;
    if (random() % 2 == 0) out += await_balance;  // or else the moves are still in progress
    return out + "begin removing " + added + fault_during_moves(brokers, grown, random) +
           "remove " + added;
}

}  // namespace lab
