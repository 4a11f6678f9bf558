#include "tests/cluster_sim/scenario.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/sim/world.h"

namespace cluster_sim {

namespace {

using base::sim::World;

constexpr int kRacks = 3;  // a machine's rack is its id modulo this

std::vector<int> ids(int from, int count) {
    std::vector<int> out(static_cast<size_t>(count));
    std::iota(out.begin(), out.end(), from);
    return out;
}

int64_t between(World& world, int64_t min, int64_t max) { return min + world.below(max - min + 1); }

int any_of(World& world, int count) { return static_cast<int>(world.below(count)); }

void draw_cluster(World& world, Scenario& out) {
    out.brokers = world.chance(60) ? 3 : 5;
    if (world.chance(35)) out.voters = ids(out.brokers, world.chance(40) ? 1 : 3);
    else out.voters = ids(0, world.chance(50) ? 3 : out.brokers);
    out.topics.clear();
    for (int leader = 0; leader < out.brokers; ++leader) {
        Topic topic{.replicas = {leader}, .min_isr = world.chance(20) ? 1 : 2};
        for (int step = 1; step < kRacks; ++step) {
            const int rack = (leader + step) % kRacks;
            const bool takes_second = rack + kRacks < out.brokers && world.chance(50);
            topic.replicas.push_back(takes_second ? rack + kRacks : rack);
        }
        out.topics.push_back(topic);
    }
    const int first = any_of(world, out.brokers);
    if (world.chance(20)) out.topics.push_back({{first}, 1});
    else if (world.chance(20)) out.topics.push_back({{first, (first + 1) % out.brokers}, 1});
}

std::vector<int> draw_targets(World& world, const Scenario& scenario) {
    const int64_t choice = world.below(100);
    if (choice < 50) return {any_of(world, scenario.machines())};
    if (choice < 75) return {Fault::kActiveController};
    std::vector<int> targets = ids(0, scenario.machines());
    if (choice < 88)
        std::erase_if(targets,
                      [rack = any_of(world, kRacks)](int id) { return id % kRacks != rack; });
    return targets;
}

Fault draw_fault(World& world, Fault::Kind kind, std::vector<int> targets) {
    Fault fault{.kind = kind, .targets = std::move(targets)};
    fault.start_ms = between(world, 0, 20'000);
    fault.length_ms = world.chance(35) ? between(world, 500, 8000) : between(world, 20'000, 45'000);
    if (kind == Fault::slow_disk) fault.amount = between(world, 100, 1000);
    if (kind == Fault::limited_rate) fault.amount = between(world, 5000, 100'000);
    if (kind == Fault::lossy) fault.amount = between(world, 5, 50);
    if (world.chance(35)) {
        fault.on_ms = between(world, 500, 6000);
        fault.off_ms = between(world, 300, 10'000);
    }
    return fault;
}

/// Shared storage, a host that pauses all its machines, or the link of the dedicated controllers.
Fault draw_shared_fault(World& world, const Scenario& scenario) {
    if (scenario.voters.front() >= scenario.brokers && world.chance(50)) {
        Fault fault = draw_fault(world, Fault::cut, ids(0, scenario.brokers));
        fault.peers = scenario.voters;
        return fault;
    }
    constexpr std::array kinds{Fault::pause, Fault::slow_disk, Fault::hung_syncs,
                               Fault::hung_writes};
    return draw_fault(world, kinds[world.draw() % kinds.size()], ids(0, scenario.machines()));
}

/// Both last long enough for invariant 3, whose bound grows with the time of a sync.
std::vector<Fault> draw_election_on_slow_disks(World& world, const Scenario& scenario) {
    return {{Fault::slow_disk, draw_targets(world, scenario), 0, 70'000, between(world, 400, 1000)},
            {world.chance(50) ? Fault::crash : Fault::power_loss,
             {Fault::kActiveController},
             between(world, 1000, 10'000),
             60'000}};
}

void draw_faults(World& world, Scenario& out) {
    out.is_shared_by_all = world.chance(15);
    if (out.is_shared_by_all) {
        out.faults = {draw_shared_fault(world, out)};
        return;
    }
    if (world.chance(8)) {
        out.faults = draw_election_on_slow_disks(world, out);
        return;
    }
    for (int64_t left = between(world, 1, 3); left > 0; --left) {
        const auto kind = static_cast<Fault::Kind>(world.below(Fault::lossy + 1));
        Fault fault = draw_fault(world, kind, draw_targets(world, out));
        if (fault.is_of_links() && world.chance(25)) fault.peers = {any_of(world, out.machines())};
        out.faults.push_back(std::move(fault));
    }
}

}  // namespace

std::string describe(const Fault& fault) {
    constexpr std::array names{"crash",        "power loss",  "pause", "slow disk",
                               "hung syncs",   "hung writes", "cut",   "large packets lost",
                               "limited rate", "lossy links"};
    std::string out = absl::StrCat(names.at(fault.kind), " of ", absl::StrJoin(fault.targets, ","));
    if (!fault.peers.empty()) absl::StrAppend(&out, " to ", absl::StrJoin(fault.peers, ","));
    if (fault.amount > 0) absl::StrAppend(&out, " (", fault.amount, ")");
    absl::StrAppend(&out, " from ", fault.start_ms, " to ", fault.start_ms + fault.length_ms);
    if (fault.on_ms > 0) absl::StrAppend(&out, ", on ", fault.on_ms, " off ", fault.off_ms);
    return out;
}

std::string describe(const Scenario& scenario) {
    std::string out =
        absl::StrCat(scenario.brokers, " brokers, voters ", absl::StrJoin(scenario.voters, ","));
    for (size_t i = 0; i < scenario.topics.size(); ++i)
        absl::StrAppend(&out, ", t", i, " on ", absl::StrJoin(scenario.topics[i].replicas, ","),
                        " min ", scenario.topics[i].min_isr,
                        scenario.topics[i].is_tiered ? " tiered" : "");
    for (const Fault& fault : scenario.faults) absl::StrAppend(&out, "; ", describe(fault));
    return out;
}

int Scenario::machines() const { return std::max(brokers, voters.back() + 1); }

base::InstantMs Scenario::faults_end_ms() const {
    base::InstantMs end_ms = 0;
    for (const Fault& fault : faults) end_ms = std::max(end_ms, fault.start_ms + fault.length_ms);
    return end_ms;
}

Scenario draw_scenario(uint64_t seed) {
    World world(seed, false);
    Scenario out;
    draw_cluster(world, out);
    draw_faults(world, out);
    if (world.chance(50)) out.topics[world.draw() % out.topics.size()].is_tiered = true;
    return out;
}

}  // namespace cluster_sim
