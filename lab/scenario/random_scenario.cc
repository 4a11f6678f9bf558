#include "lab/scenario/random_scenario.h"

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "lab/scenario/compound_faults.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {
namespace {

/// The requirements for picking a fault at random. They are not checked for a fault that the user
/// names.
enum Need : uint8_t {
    nothing = 0,
    own_brokers = 1,     // the lab starts the brokers
    own_network = 2,     // packets can be dropped
    other_replicas = 4,  // each partition has more than one replica
    all_records = 8,     // retention removes none
    pauses = 16,         // the platform can pause brokers
    controllers = 32,    // controllers are also brokers
    majority = 64,       // without any one broker, the others have a quorum and all records
};

struct Fault {
    std::string_view name;
    const char* lines;  // WHO is the placeholder for a randomly chosen broker
    unsigned needs = nothing;
    bool lasts = true;       // until it is healed
    bool may_hurry = false;  // the next fault may start before the cluster has recovered
    bool may_hit_all = false;
    /// Instead of `lines`: all brokers lose power and one has this fate; or this many faults
    /// overlap.
    std::optional<Fate> fate{};
    int overlapping = 0;
};
constexpr Fault power_loss_with(std::string_view name, Fate fate) {
    return {.name = name, .lines = "", .needs = own_brokers | majority, .fate = fate};
}
constexpr Fault several_at_once(std::string_view name, int count) {
    return {.name = name, .lines = "", .needs = own_brokers | majority, .overlapping = count};
}
constexpr std::array faults_known{
    Fault{"kill", "kill WHO", nothing, true, true},
    Fault{"kill-controller", "kill the controller", controllers, true, true},
    Fault{"stop", "stop WHO", nothing, true, true},
    Fault{"restart", "restart WHO", nothing, false},
    Fault{"restart-all", "restart all", nothing, false},
    Fault{"pause", "pause WHO", pauses, true, true},
    Fault{"pause-controller", "pause the controller", pauses | controllers, true, true},
    Fault{"short-pause", "pause WHO for 1s", own_brokers, false, true},
    Fault{"cut", "cut WHO from all", own_brokers, true, true},
    Fault{"reassign", "reassign a partition of WHO", nothing, false, true},
    // These become observable before they affect the cluster, so a load step follows.
    Fault{"drop-requests", "drop requests to WHO\nload 3s", own_brokers | own_network, true, true},
    Fault{"drop-answers", "drop answers of WHO\nload 3s", own_brokers | own_network, true, true},
    Fault{"fill-disk", "fill the disk of WHO\nload 3s", own_brokers, true, true},
    Fault{"slow-disk", "slow the disk of WHO to 500ms\nload 3s", own_brokers, true, true},
    Fault{"fail-disk", "fail the disk of WHO", own_brokers, true, true},
    // Slow syncs leave a lot of data unsynced.
    Fault{"lose-power", "slow the disk of WHO to 1500ms\nload 2s\nlose power of it", own_brokers,
          true, true},
    Fault{"lose-power-of-all", "slow the disk of all to 1500ms\nload 2s\nlose power of all",
          own_brokers, true, true},
    Fault{"lose-disk", "lose the disk of WHO", own_brokers | other_replicas},
    Fault{"damage-log", "damage a log of WHO", own_brokers | other_replicas | all_records},
    Fault{"damage-metadata", "damage the metadata of WHO", own_brokers | other_replicas},
    Fault{"fill-metadata", "fill the metadata disk of WHO\nload 3s", own_brokers},
    Fault{"clock-ahead", "set ahead the clock of WHO by 240h\nload 3s", own_brokers | all_records,
          true, true, true},
    Fault{"clock-behind", "set back the clock of WHO by 240h\nload 3s", own_brokers | all_records,
          true, true, true},
    Fault{"large-requests", "send large requests to WHO", own_brokers, false, true},
    Fault{"silence", "silence WHO\nload 3s", own_brokers, true, true},
    power_loss_with("power-loss-one-late", Fate::late),
    power_loss_with("power-loss-one-dark", Fate::dark),
    power_loss_with("power-loss-one-blank", Fate::blank),
    power_loss_with("power-loss-one-restored", Fate::restored),
    power_loss_with("power-loss-one-damaged", Fate::damaged),
    several_at_once("two-at-once", 2),
    several_at_once("three-at-once", 3),
    // This lasts longer than a producer's request timeout, after which it resends.
    Fault{"slow-network",
          "wait until in sync, at most 2m\nslow the network of all to 4 MB/s\nsend a bulk of 80 MB",
          own_brokers | own_network | other_replicas, false},
    // The bytes that recovery finds past the journal's end differ from crash to crash.
    Fault{"imitations",
          "send imitations\nsend imitations\n"
          "lose power of all\nheal\nwait until flowing, at most 2m\n"
          "lose power of all\nheal\nwait until flowing, at most 2m\n"
          "lose power of all",
          own_brokers},
};
constexpr std::string_view any_fault = "random";
constexpr std::array<const char*, 3> whom_to_hit{"the leader", "a follower", "the controller"};

base::Result<Fault> find(const std::string& name) {
    const auto found = std::ranges::find(faults_known, name, &Fault::name);
    if (found != faults_known.end()) return *found;
    std::string names(any_fault);
    for (const Fault& one : faults_known) names += ", " + std::string(one.name);
    return base::invalid("there is no fault '" + name + "'\nThere are: " + names + ".");
}

/// The requirements that the cluster and the settings don't meet.
unsigned missing(const Draw& draw, const lab::Scenario& settings) {
    unsigned out = nothing;
    if (draw.is_foreign) out |= own_brokers;
    if (!draw.drops_packets) out |= own_network;
    if (settings.replicas == 1) out |= other_replicas;
    if (settings.replicas < 3 || 2 * settings.min_isr <= settings.replicas ||
        settings.min_isr == settings.replicas)
        out |= majority;
    if (settings.retention > 0) out |= all_records;
    if (!draw.pauses) out |= pauses;
    if (!draw.controller_is_broker) out |= controllers;
    return out;
}

/// An unsupported fault that the user did not name keeps its slot and does nothing, so that a seed
/// yields the same other faults.
struct Turn {
    Fault fault;
    bool is_possible = true;
};
base::Result<std::vector<Turn>> turns_of(const Draw& draw, const lab::Scenario& settings) {
    std::vector<Turn> out;
    for (const std::string& name : draw.faults) {
        if (name == any_fault) {
            for (const Fault& one : faults_known)
                out.push_back({one, (one.needs & missing(draw, settings)) == 0});
            continue;
        }
        ASSIGN_OR_RETURN(const Fault fault, find(name));
        out.push_back({fault});
    }
    return out;
}

/// The fault with load around it, up to the recovery. With local brokers the next fault may start
/// as soon as every partition has a leader; an external cluster's users need a full recovery.
std::string lines_of(const Fault& fault, const Draw& draw, int brokers, std::mt19937_64& random) {
    const char* who = whom_to_hit[random() % whom_to_hit.size()];
    if (who == whom_to_hit.back() && !draw.controller_is_broker) who = whom_to_hit.front();
    if (fault.may_hit_all && random() % 3 == 0) who = "all";
    const uint64_t away_ms = 500 * (random() % 9);
    const bool hurries = random() % 4 == 0 && fault.may_hurry && !draw.is_foreign;
    std::string out = "load 1s\n";
    if (fault.fate) out += draw_power_loss(*fault.fate, brokers, random);
    else if (fault.overlapping > 0) out += draw_overlapping(fault.overlapping, brokers, random);
    else out += absl::StrReplaceAll(fault.lines, {{"WHO", who}}) + "\n";
    if (fault.lasts) out += "load " + std::to_string(away_ms) + "ms\n";
    out += "heal\n";
    return out + (hurries ? "wait until led, at most 2m\n"
                          : "wait until in sync, at most 2m\nwait until flowing, at most 2m\n");
}

}  // namespace

base::Result<std::string> draw_scenario(const Draw& draw) {
    constexpr double seconds_of_each = 5;  // a lower bound, so that there are enough faults
    std::string out = "# Faults that were drawn, one after the other.\n";
    for (const std::string& one : draw.settings) out += one + "\n";
    ASSIGN_OR_RETURN(const lab::Scenario settings, lab::parse_scenario("drawn", out + "load 1s\n"));
    ASSIGN_OR_RETURN(std::vector<Turn> turns, turns_of(draw, settings));
    std::mt19937_64 random(draw.seed);
    std::ranges::shuffle(turns, random);
    const auto wanted = static_cast<size_t>(draw.minutes * 60 / seconds_of_each);
    const size_t count = draw.minutes > 0 ? std::max<size_t>(wanted, 1) : turns.size();
    out += "wait until flowing, at most 2m\n";
    for (size_t i = 0; i < count; ++i) {
        const Turn& turn = turns[i < turns.size() ? i : random() % turns.size()];
        const std::string lines = lines_of(turn.fault, draw, settings.brokers, random);
        if (turn.is_possible) out += lines;
    }
    return out + "load 2s\nexpect lost = 0\n";
}

}  // namespace cli::trial
