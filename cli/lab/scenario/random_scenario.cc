#include "cli/lab/scenario/random_scenario.h"

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "cli/lab/scenario/compound_faults.h"
#include "cli/lab/scenario/drawing.h"
#include "cli/lab/scenario/mistakes.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {
namespace {

/// The requirements for picking a fault at random. They are not checked for a fault that the user
/// names.
enum Need : uint16_t {
    nothing = 0,
    own_brokers = 1,         // the lab starts the brokers
    own_network = 2,         // packets can be dropped
    other_replicas = 4,      // each partition has more than one replica
    all_records = 8,         // retention removes none
    pauses = 16,             // the platform can pause brokers
    controllers = 32,        // controllers are also brokers
    majority = 64,           // without any one broker, the others have a quorum and all records
    all_zones = 128,         // each zone has a broker, so none is lost with an added one
    lasting_segments = 256,  // closed segments stay on disk
    spare_voter = 512,       // the others elect a controller without any one voter
};

struct FaultRecipe {
    std::string_view name;
    const char* lines;  // WHO is the placeholder for a randomly chosen broker
    unsigned needs = nothing;
    bool lasts = true;               // until it is healed
    bool may_skip_recovery = false;  // the next fault may start before the cluster has recovered
    bool may_hit_all = false;
    /// Instead of `lines`: all brokers lose power and one has this fate; or this many faults
    /// overlap.
    std::optional<Fate> fate{};
    int overlapping = 0;
    std::optional<Resize> resize{};    // also instead of `lines`
    std::optional<Mistake> mistake{};  // likewise

    bool uses_balancer() const { return resize || (mistake && adds_brokers(*mistake)); }
};
constexpr FaultRecipe power_loss_with(std::string_view name, Fate fate) {
    return {.name = name, .lines = "", .needs = own_brokers | majority, .fate = fate};
}
constexpr FaultRecipe several_at_once(std::string_view name, int count) {
    return {.name = name, .lines = "", .needs = own_brokers | majority, .overlapping = count};
}
constexpr FaultRecipe resizing(std::string_view name, Resize resize, unsigned needs) {
    return {.name = name,
            .lines = "",
            .needs = own_brokers | all_zones | needs,
            .lasts = false,
            .resize = resize};
}
constexpr FaultRecipe by_operator(std::string_view name, Mistake mistake,
                                  unsigned needs = nothing) {
    return {.name = name,
            .lines = "",
            .needs = own_brokers | majority | needs,
            .lasts = !adds_brokers(mistake),
            .mistake = mistake};
}
constexpr std::array known_faults{
    FaultRecipe{"kill", "kill WHO", nothing, true, true},
    FaultRecipe{"kill-controller", "kill the controller", controllers, true, true},
    FaultRecipe{"stop", "stop WHO", nothing, true, true},
    FaultRecipe{"restart", "restart WHO", nothing, false},
    FaultRecipe{"restart-all", "restart all", nothing, false},
    FaultRecipe{"pause", "pause WHO", pauses, true, true},
    FaultRecipe{"pause-controller", "pause the controller", pauses | controllers, true, true},
    FaultRecipe{"short-pause", "pause WHO for 1s", own_brokers, false, true},
    FaultRecipe{"cut", "cut WHO from all", own_brokers, true, true},
    FaultRecipe{"reassign", "reassign a partition of WHO", nothing, false, true},
    // These become observable before they affect the cluster, so a load step follows.
    FaultRecipe{"drop-requests", "drop requests to WHO\nload 3s", own_brokers | own_network, true,
                true},
    FaultRecipe{"drop-answers", "drop answers of WHO\nload 3s", own_brokers | own_network, true,
                true},
    FaultRecipe{"fill-disk", "fill the disk of WHO\nload 3s", own_brokers, true, true},
    FaultRecipe{"slow-disk", "slow the disk of WHO to 500ms\nload 3s", own_brokers, true, true},
    FaultRecipe{"fail-disk", "fail the disk of WHO", own_brokers, true, true},
    // Slow syncs leave a lot of data unsynced.
    FaultRecipe{"lose-power", "slow the disk of WHO to 1500ms\nload 2s\nlose power of it",
                own_brokers, true, true},
    FaultRecipe{"lose-power-of-all", "slow the disk of all to 1500ms\nload 2s\nlose power of all",
                own_brokers, true, true},
    FaultRecipe{"lose-disk", "lose the disk of WHO", own_brokers | other_replicas},
    FaultRecipe{"damage-log", "damage a log of WHO",
                own_brokers | other_replicas | all_records | lasting_segments},
    FaultRecipe{"damage-metadata", "damage the metadata of WHO", own_brokers | other_replicas},
    FaultRecipe{"fill-metadata", "fill the metadata disk of WHO\nload 3s", own_brokers},
    FaultRecipe{"clock-ahead", "set ahead the clock of WHO by 240h\nload 3s",
                own_brokers | all_records, true, true, true},
    FaultRecipe{"clock-behind", "set back the clock of WHO by 240h\nload 3s",
                own_brokers | all_records, true, true, true},
    FaultRecipe{"large-requests", "send large requests to WHO", own_brokers, false, true},
    FaultRecipe{"silence", "silence WHO\nload 3s", own_brokers, true, true},
    power_loss_with("power-loss-one-late", Fate::late),
    power_loss_with("power-loss-one-dark", Fate::dark),
    power_loss_with("power-loss-one-blank", Fate::blank),
    power_loss_with("power-loss-one-restored", Fate::restored),
    power_loss_with("power-loss-one-damaged", Fate::damaged),
    several_at_once("two-at-once", 2),
    several_at_once("three-at-once", 3),
    // This lasts longer than a producer's request timeout, after which it resends.
    FaultRecipe{
        "slow-network",
        "wait until in sync, at most 7m\nslow the network of all to 4 MB/s\nsend a bulk of 80 MB",
        own_brokers | own_network | other_replicas, false},
    // The bytes that recovery finds past the journal's end differ from crash to crash.
    FaultRecipe{"imitations",
                "send imitations\nsend imitations\n"
                "lose power of all\nheal\nwait until flowing, at most 2m\n"
                "lose power of all\nheal\nwait until flowing, at most 2m\n"
                "lose power of all",
                own_brokers},
    resizing("resize", Resize::grow_and_shrink, nothing),
    resizing("broker-gone", Resize::lose_one, majority),
    by_operator("wrong-retention", Mistake::wrong_retention, all_records),
    by_operator("write-caching", Mistake::write_caching),
    by_operator("start-clock-ahead", Mistake::clock_ahead, all_records),
    by_operator("unregister", Mistake::unregister),
    by_operator("lower-min-isr", Mistake::lower_min_isr),
    by_operator("unregister-two", Mistake::unregister_two),
    by_operator("runbook-steps", Mistake::runbook_steps),
    FaultRecipe{"repeated-pause", "pause WHO for 1500ms every 2s, 8 times", own_brokers, false},
    FaultRecipe{"flapping-link", "cut WHO for 5s every 10s, 3 times", own_brokers, false},
    FaultRecipe{"stall-all-disks", "slow the disk of all to 1h for 4500ms every 10s, 3 times",
                own_brokers, false},
    FaultRecipe{"pause-all", "pause all for 4s", own_brokers, false},
    FaultRecipe{"cut-all", "cut all for 4s", own_brokers, false},
    // These act on a broker's listener, which carries records only to its followers. The limits are
    // low because the load's records are small.
    FaultRecipe{"drop-large-packets", "drop packets of the leader over 300 bytes\nload 15s",
                own_brokers | own_network | other_replicas},
    FaultRecipe{"thin-link", "slow the network of the leader to 20 kB/s\nload 15s",
                own_brokers | own_network | other_replicas},
    // The election needs the vote of a broker with a slow disk.
    FaultRecipe{"slow-voter-election",
                "wait until in sync, at most 7m\nslow the disk of another voter to 1s\n"
                "wait until it shows\nload 2s\nkill the controller\nwait until it shows\n"
                "wait until led, at most 1m\nwait until flowing, at most 2m",
                own_brokers | majority | spare_voter},
    FaultRecipe{"slow-disks-election",
                "wait until in sync, at most 7m\nslow the disk of all to 1s\n"
                "wait until it shows\nload 2s\nkill the controller\nwait until it shows\n"
                "wait until led, at most 1m\nwait until flowing, at most 2m",
                own_brokers | majority | spare_voter},
};
/// The balancer acts within a fault's time, and its moves last long enough to be hit.
constexpr const char* quick_balancer =
    "option balancer.settle.ms=1000\n"
    "option balancer.broker.failure.timeout.ms=4000\n"
    "option balancer.throttle.bytes.per.second=2000000\n";
/// Precedes every third fault, whose heal ends it. Uploads must have resumed since the last outage.
constexpr const char* bucket_outage =
    "wait until tiered, at most 7m\ndisconnect the bucket\nwait until it shows\n";
constexpr size_t faults_per_bucket_outage = 3;
constexpr std::string_view any_fault = "random";
constexpr std::array<const char*, 3> selectors_to_hit{"the leader", "a follower", "the controller"};

base::Result<FaultRecipe> find_recipe(const std::string& name) {
    const auto found = std::ranges::find(known_faults, name, &FaultRecipe::name);
    if (found != known_faults.end()) return *found;
    std::string names(any_fault);
    for (const FaultRecipe& one : known_faults) names += ", " + std::string(one.name);
    return base::invalid("there is no fault '" + name + "'\nThere are: " + names + ".");
}

/// The requirements that the cluster and the settings don't meet.
unsigned unmet_needs(const RandomScenarioOptions& options, const Scenario& settings) {
    unsigned out = nothing;
    if (options.is_external) out |= own_brokers;
    if (!options.drops_packets) out |= own_network;
    if (settings.replicas == 1) out |= other_replicas;
    if (settings.replicas < 3 || 2 * settings.min_isr <= settings.replicas ||
        settings.min_isr == settings.replicas)
        out |= majority;
    if (settings.brokers < 3) out |= all_zones;
    if (settings.voters < 3) out |= spare_voter;
    if (settings.retention > 0) out |= all_records;
    if (settings.bucket) out |= lasting_segments;
    if (!options.pauses) out |= pauses;
    if (!options.controller_is_broker) out |= controllers;
    return out;
}

/// An unsupported fault that the user did not name keeps its slot and does nothing, so that a seed
/// yields the same other faults.
struct Slot {
    FaultRecipe fault;
    bool is_possible = true;
};
base::Result<std::vector<Slot>> slots_of(const RandomScenarioOptions& options,
                                         const Scenario& settings) {
    std::vector<Slot> out;
    for (const std::string& name : options.faults) {
        if (name == any_fault) {
            for (const FaultRecipe& one : known_faults)
                out.push_back({one, (one.needs & unmet_needs(options, settings)) == 0});
            continue;
        }
        ASSIGN_OR_RETURN(const FaultRecipe fault, find_recipe(name));
        out.push_back({fault});
    }
    return out;
}

/// The fault with load around it, up to the recovery. With local brokers the next fault may start
/// as soon as every partition has a leader; an external cluster's users need a full recovery.
std::string lines_of(const FaultRecipe& fault, const RandomScenarioOptions& options, int brokers,
                     std::mt19937_64& random) {
    const char* selector = selectors_to_hit[random() % selectors_to_hit.size()];
    if (selector == selectors_to_hit.back() && !options.controller_is_broker)
        selector = selectors_to_hit.front();
    if (fault.may_hit_all && random() % 3 == 0) selector = "all";
    const uint64_t away_ms = 500 * (random() % 9);
    const bool skips_recovery =
        random() % 4 == 0 && fault.may_skip_recovery && !options.is_external;
    std::string out = "load 1s\n";
    if (fault.fate) out += random_power_loss(*fault.fate, brokers, random);
    else if (fault.resize) out += random_resize(*fault.resize, brokers, random);
    else if (fault.mistake) out += random_mistake(*fault.mistake, brokers, random);
    else if (fault.overlapping > 0)
        out += random_overlapping_faults(fault.overlapping, brokers, random);
    else out += absl::StrReplaceAll(fault.lines, {{"WHO", selector}}) + "\n";
    if (fault.lasts) out += "load " + std::to_string(away_ms) + "ms\n";
    out += "heal\n";
    return out + (skips_recovery ? "wait until led, at most 2m\n"
                                 : std::string(await_in_sync) + "wait until flowing, at most 2m\n");
}

}  // namespace

base::Result<std::string> random_scenario(const RandomScenarioOptions& options) {
    constexpr double seconds_per_fault = 5;  // a lower bound, so that there are enough faults
    std::string out = "# Faults that were drawn, one after the other.\n";
    const size_t settings_at = out.size();
    for (const std::string& one : options.settings) out += one + "\n";
    ASSIGN_OR_RETURN(const Scenario settings, parse_scenario("drawn", out + "load 1s\n"));
    ASSIGN_OR_RETURN(std::vector<Slot> slots, slots_of(options, settings));
    // Before the user's options, which take precedence.
    if (std::ranges::any_of(
            slots, [](const Slot& one) { return one.is_possible && one.fault.uses_balancer(); }))
        out.insert(settings_at, quick_balancer);
    std::mt19937_64 random(options.seed);
    std::ranges::shuffle(slots, random);
    const auto needed = static_cast<size_t>(options.minutes * 60 / seconds_per_fault);
    const size_t count = options.minutes > 0 ? std::max<size_t>(needed, 1) : slots.size();
    // A generator of its own, so that a seed yields the same faults where machines can't freeze.
    std::mt19937_64 pause_kinds(~options.seed);
    out += "wait until flowing, at most 2m\n";
    for (size_t i = 0; i < count; ++i) {
        const Slot& slot = slots[i < slots.size() ? i : random() % slots.size()];
        std::string lines = lines_of(slot.fault, options, settings.brokers, random);
        if (pause_kinds() % 2 == 0 && !options.is_external)
            absl::StrReplaceAll({{"\npause ", "\nfreeze the machine of "}}, &lines);
        if (settings.bucket && i % faults_per_bucket_outage == 0) lines.insert(0, bucket_outage);
        if (slot.is_possible) out += lines;
    }
    return out + "load 2s\nexpect lost = 0\n";
}

}  // namespace lab
