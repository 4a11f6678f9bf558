#include "lab/scenario/compound_faults.h"

#include <algorithm>
#include <array>
#include <vector>

#include "absl/strings/str_replace.h"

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

constexpr const char* await_service =
    "wait until led, at most 1m\nwait until flowing, at most 2m\n";

template <class Lines>
const char* pick_line(const Lines& lines, std::mt19937_64& random) {
    return lines[random() % lines.size()];
}

std::string apply_to(const std::string& lines, const std::string& selector) {
    return absl::StrReplaceAll(lines, {{"WHO", selector}});
}

std::vector<std::string> shuffled_brokers(int count, std::mt19937_64& random) {
    std::vector<std::string> out;
    out.reserve(static_cast<size_t>(count));
    for (int id = 0; id < count; ++id) out.push_back("broker " + std::to_string(id));
    std::ranges::shuffle(out, random);
    return out;
}

std::string short_load(std::mt19937_64& random) {
    return "load " + std::to_string(250 * (random() % 9)) + "ms\n";
}

const char* harm_of(Fate fate, std::mt19937_64& random) {
    if (fate == Fate::blank) return "lose the disk of WHO\n";
    if (fate == Fate::restored) return "restore the disk of WHO\n";
    return fate == Fate::damaged ? pick_line(disk_damages, random) : "";
}

}  // namespace

std::string random_power_loss(Fate fate, int brokers, std::mt19937_64& random) {
    const std::vector<std::string> order = shuffled_brokers(brokers, random);
    const bool stays_down = fate == Fate::late || fate == Fate::dark;
    const std::string& victim = stays_down ? order.back() : order[random() % order.size()];
    std::string out = "wait until in sync, at most 2m\n";
    if (fate == Fate::restored) out += "back up the disk of " + victim + "\nload 3s\n";
    // Slow syncs leave a lot of data unsynced.
    if (random() % 2 == 0) out += "slow the disk of all to 1500ms\nload 2s\n";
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
    std::string out = "wait until in sync, at most 2m\n" + apply_to(first, order.front());
    const size_t faults = std::min(static_cast<size_t>(count), order.size());
    const size_t harmed = 1 + random() % (2 * faults);  // often none
    for (size_t i = 1; i < faults; ++i) {
        out += "wait until it shows\n" + short_load(random);
        if (i != harmed) {
            out += apply_to(pick_line(further_faults, random), order[i]);
            continue;
        }
        const Fate fate = random() % 4 == 0 ? Fate::blank : Fate::damaged;
        out += apply_to(std::string("lose power of WHO\n") + harm_of(fate, random), order[i]);
    }
    return out;
}

}  // namespace lab
