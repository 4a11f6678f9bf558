#include "cli/lab/scenario/mistakes.h"

#include <array>
#include <utility>
#include <vector>

#include "cli/lab/scenario/drawing.h"

namespace lab {
namespace {

constexpr std::array deleting_options{"log.retention.ms=1000", "log.retention.bytes=100000",
                                      "log.cleanup.policy=compact"};
constexpr std::array shutdowns{"kill WHO\n", "stop WHO\n"};
constexpr std::array runbook_steps{"drain WHO\n", "undrain WHO\n", "decommission WHO\n",
                                   "cancel the decommission of WHO\n", "unregister WHO\n"};

/// Three brokers in random order. In a smaller cluster one has several of the roles.
struct Roles {
    std::string first, second, third;
};
Roles draw_roles(int brokers, std::mt19937_64& random) {
    const std::vector<std::string> order = shuffled_brokers(brokers, random);
    return {order.front(), order[1 % order.size()], order.back()};
}

/// The first broker gets the option, and sometimes the second. The third keeps its own, because a
/// value rightly falls once every file is edited. Its restart makes the others lead.
std::string misconfigure_some(const Roles& roles, const std::string& option,
                              std::mt19937_64& random) {
    const std::string lines = "misconfigure WHO with " + option + "\n" + await_in_sync;
    std::string out = apply_to(lines, roles.first);
    if (random() % 2 == 0) out += apply_to(lines, roles.second);
    return out + await_effects + "restart " + roles.third + "\n";
}

std::string wrong_retention(const Roles& roles, std::mt19937_64& random) {
    std::string out;
    if (random() % 2 == 0) out += "lose the disk of " + roles.first + "\n" + await_effects;
    const char* option = pick_line(deleting_options, random);
    return out + misconfigure_some(roles, option, random) + "load 3s\n";
}

std::string write_caching(const Roles& roles, std::mt19937_64& random) {
    return misconfigure_some(roles, "write.caching=true", random) + slow_all_disks +
           "lose power of all\n";
}

/// Ten days are more than the default retention. The restart of another broker lets it lead.
std::string start_with_clock_ahead(const Roles& roles, std::mt19937_64& random) {
    const std::string down =
        random() % 2 == 0 ? "lose the disk of WHO\n" : pick_line(shutdowns, random);
    return apply_to("set ahead the clock of WHO by 240h\n" + down + "start WHO\n", roles.first) +
           await_in_sync + "load 3s\nrestart " + roles.third + "\n";
}

std::string unregister_dead(const Roles& roles, std::mt19937_64& random) {
    std::string out = apply_to(pick_line(shutdowns, random), roles.first) + await_effects +
                      "unregister " + roles.first + "\n";
    out += short_load(random);
    const bool others_fail = random() % 2 == 0;
    if (others_fail) out += "lose power of all\n";
    if (random() % 2 == 0) out += "lose the disk of " + roles.first + "\n";
    if (!others_fail) return out;
    return out + "start " + roles.first + "\n" + short_load(random) + "start " + roles.second +
           "\n";
}

/// A leader loses both followers, and then its disk with whatever it has acknowledged alone. One
/// follower is an added broker, so that the quorum lasts. The others are in the remaining zones.
std::string lower_min_isr(int brokers, std::mt19937_64& random) {
    const std::string added = "broker " + std::to_string(brokers);
    std::string leader = "broker " + std::to_string((brokers + 1) % 3);
    std::string follower = "broker " + std::to_string((brokers + 2) % 3);
    if (random() % 2 == 0) std::swap(leader, follower);
    const bool by_file = random() % 2 == 0;
    std::string out = "add " + added + "\n" + await_balance;
    if (by_file)
        out += "misconfigure " + leader + " with min.insync.replicas=1\n" + await_in_sync +
               await_effects;
    const std::string leave =
        std::string("stop WHO\n") + await_effects + (by_file ? "" : "unregister WHO\n");
    return out + apply_to(leave, added) + apply_to(leave, follower) +
           apply_to("load 2s\nkill WHO\nlose the disk of WHO\nheal\n", leader) + await_in_sync +
           "remove " + added + "\n";
}

/// Two blank voters would end the quorum, so the victims are added. Partitions that are on both
/// have their third replica in the remaining zone. It goes down last: otherwise those partitions
/// would rightly wait for an operator.
std::string unregister_two_dead(int brokers) {
    const std::string added =
        "brokers " + std::to_string(brokers) + " to " + std::to_string(brokers + 1);
    std::string out = "add " + added + "\n" + await_balance;
    for (const int id : {brokers, brokers + 1, (brokers + 2) % 3})
        out += "kill broker " + std::to_string(id) + "\n" + await_effects;
    return out +
           apply_to("lose the disk of WHO\nunregister WHO\nstart WHO\nload 3s\nheal\n", added) +
           await_in_sync + "remove " + added + "\n";
}

/// A broker is added, so that a decommission has somewhere to move replicas.
std::string disordered_steps(int brokers, std::mt19937_64& random) {
    const std::string added = "broker " + std::to_string(brokers) + "\n";
    std::string steps;
    bool is_down = false;
    for (uint64_t left = 4 + random() % 4; left > 0; --left) {
        if (random() % 4 == 0) {
            steps += is_down ? "start WHO\n" : std::string("stop WHO\n") + await_effects;
            is_down = !is_down;
        }
        const char* step = pick_line(runbook_steps, random);
        steps += step;
        if (random() % 3 == 0) steps += step;
        if (random() % 2 == 0) steps += short_load(random);
    }
    // Cancelling also ends a drain.
    steps += std::string("heal\n") + await_in_sync + "cancel the decommission of WHO\n";
    const std::string victim = shuffled_brokers(brokers + 1, random).front();
    return "add " + added + (random() % 2 == 0 ? await_balance : "") + apply_to(steps, victim) +
           "remove " + added;
}

}  // namespace

std::string random_mistake(Mistake mistake, int brokers, std::mt19937_64& random) {
    const Roles roles = draw_roles(brokers, random);
    switch (mistake) {
        case Mistake::wrong_retention:
            return await_in_sync + wrong_retention(roles, random);
        case Mistake::write_caching:
            return await_in_sync + write_caching(roles, random);
        case Mistake::clock_ahead:
            return await_in_sync + start_with_clock_ahead(roles, random);
        case Mistake::unregister:
            return await_in_sync + unregister_dead(roles, random);
        case Mistake::lower_min_isr:
            return await_in_sync + lower_min_isr(brokers, random);
        case Mistake::unregister_two:
            return await_in_sync + unregister_two_dead(brokers);
        case Mistake::runbook_steps:
            break;
    }
    return await_in_sync + disordered_steps(brokers, random);
}

}  // namespace lab
