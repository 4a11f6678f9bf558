// The part of Conductor that selects the brokers that a fault hits.
#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "cli/client/kafka_client.h"
#include "cli/lab/cluster/controllers.h"
#include "cli/lab/run/conductor.h"
#include "cli/lab/run/setup.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"

namespace lab {
namespace {

std::vector<int32_t> ids_of(const std::vector<Watch::Broker>& brokers) {
    std::vector<int32_t> out;
    for (const Watch::Broker& one : brokers) out.push_back(one.node_id);
    std::ranges::sort(out);
    return out;
}

base::Result<std::vector<int32_t>> in_zone(const std::string& name,
                                           const std::vector<Watch::Broker>& brokers) {
    std::vector<int32_t> out;
    std::vector<std::string> racks;
    for (const Watch::Broker& one : brokers) {
        const std::string rack = one.rack.value_or("");
        if (rack == name) out.push_back(one.node_id);
        if (!rack.empty() && !base::contains(racks, rack)) racks.push_back(rack);
    }
    if (!out.empty()) return out;
    return base::precondition(
        "no broker is in zone " + name + "; " +
        (racks.empty() ? "none has a rack" : "there are " + absl::StrJoin(racks, ", ")));
}

std::vector<Watch::Broker> members_of(const Target& target, std::vector<Watch::Broker> brokers) {
    const std::vector<int32_t> absent = target.absent();
    std::erase_if(brokers,
                  [&](const Watch::Broker& one) { return base::contains(absent, one.node_id); });
    return brokers;
}

/// Resolves a selector that does not depend on roles: broker ids or a zone.
base::Result<std::vector<int32_t>> brokers_named(const BrokerSelector& selector,
                                                 const std::vector<Watch::Broker>& brokers) {
    if (selector.kind == BrokerSelector::Kind::zone) return in_zone(selector.name, brokers);
    const std::vector<int32_t> all = ids_of(brokers);
    std::vector<int32_t> out;
    for (int32_t id = selector.id;; ++id) {
        if (!base::contains(all, id))
            return base::precondition("there is no broker " + std::to_string(id) + ", but " +
                                      cli::joined(all));
        out.push_back(id);
        if (id == selector.last_id) return out;
    }
}

struct NamedPartition {
    std::string topic;
    size_t index = 0;
};

/// "orders-0"
base::Result<NamedPartition> named_partition(const std::string& name) {
    const size_t dash = name.rfind('-');
    NamedPartition out{name.substr(0, dash)};
    if (dash == std::string::npos || !absl::SimpleAtoi(name.substr(dash + 1), &out.index))
        return base::precondition(name + " is not a partition: write TOPIC-NUMBER, as in lab-0");
    return out;
}

base::Status check_index(const NamedPartition& named, size_t count) {
    if (named.index < count) return base::ok();
    return base::precondition("there is no partition " + named.topic + "-" +
                              std::to_string(named.index) + ", but " + named.topic + "-0 to " +
                              named.topic + "-" + std::to_string(count - 1));
}

/// The leader of a partition of a topic that the lab does not watch; -1 if it has none.
base::Result<int32_t> fetch_leader(cli::KafkaClient& client, const NamedPartition& named) {
    ASSIGN_OR_RETURN(const auto metadata,
                     client.retry([&] { return client.metadata(std::vector{named.topic}); }));
    if (metadata.topics.empty() || metadata.topics[0].partitions.empty())
        return base::precondition("there is no topic '" + named.topic +
                                  "' that the lab may see; its own is called lab, as in lab-0");
    const auto& partitions = metadata.topics[0].partitions;
    RETURN_IF_ERROR(check_index(named, partitions.size()));
    for (const auto& one : partitions)
        if (std::cmp_equal(one.partition_index, named.index)) return one.leader_id;
    return -1;
}

base::Status find_partition(const std::vector<cli::NewTopic>& own_topics, const std::string& name,
                            cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const NamedPartition named, named_partition(name));
    // The load's topics are created later.
    for (const cli::NewTopic& own : own_topics)
        if (own.name == named.topic) return check_index(named, static_cast<size_t>(own.partitions));
    return fetch_leader(client, named).status();
}

}  // namespace

base::Status Conductor::check_selectors(const Scenario& scenario,
                                        const std::vector<cli::NewTopic>& own_topics,
                                        const std::vector<Watch::Broker>& brokers,
                                        cli::KafkaClient& client) {
    for (const Instruction& one : scenario.instructions)
        for (const BrokerSelector& selector : {one.selector, one.other}) {
            if (selector.kind == BrokerSelector::Kind::broker ||
                selector.kind == BrokerSelector::Kind::zone)
                RETURN_IF_ERROR(brokers_named(selector, brokers).status());
            if (selector.kind == BrokerSelector::Kind::leader && !selector.name.empty())
                RETURN_IF_ERROR(find_partition(own_topics, selector.name, client));
        }
    return base::ok();
}

std::vector<int32_t> Conductor::all() const { return ids_of(members_of(target_, brokers_)); }

std::vector<int32_t> Conductor::voters() const {
    std::vector<int32_t> out = all();
    if (!target_.is_external())
        std::erase_if(out, [&](int32_t id) { return id >= scenario_.voters; });
    return out;
}

base::Result<std::vector<int32_t>> Conductor::find(const BrokerSelector& selector) {
    switch (selector.kind) {
        case BrokerSelector::Kind::broker:
        case BrokerSelector::Kind::zone:
            return brokers_named(selector, members_of(target_, brokers_));
        case BrokerSelector::Kind::leader:
            return leader(selector.name);
        case BrokerSelector::Kind::follower: {
            const auto led = leader_counts(watch_.now());
            if (led.empty()) return base::precondition("no broker has a replica");
            return std::vector{std::ranges::min_element(led, {}, [](const auto& one) {
                                   return one.second;
                               })->first};
        }
        case BrokerSelector::Kind::controller:
            return controller();
        case BrokerSelector::Kind::other_voter:
            return other_voter();
        case BrokerSelector::Kind::same:
            return last_;
        case BrokerSelector::Kind::all:
            break;
    }
    return all();
}

base::Result<std::vector<int32_t>> Conductor::leader(const std::string& partition) const {
    const std::vector<PartitionState> states = watch_.now();
    if (partition.empty()) {
        const auto led = leader_counts(states);
        const auto busiest =
            std::ranges::max_element(led, {}, [](const auto& one) { return one.second; });
        if (busiest == led.end() || busiest->second == 0)
            return base::precondition("no broker leads");
        return std::vector{busiest->first};
    }
    ASSIGN_OR_RETURN(const NamedPartition named, named_partition(partition));
    int32_t found = -1;
    if (named.topic == load_topic_alias && program_ == nullptr) {
        found = states[named.index].leader;  // check_selectors() has checked the index
    } else {
        const cli::Interruption interruption([this] { return signals_.wait({}).has_value(); });
        ASSIGN_OR_RETURN(cli::KafkaClient client, connect());
        ASSIGN_OR_RETURN(found, fetch_leader(client, named));
    }
    if (found < 0) return base::precondition(partition + " has no leader");
    return std::vector{found};
}

base::Result<cli::KafkaClient> Conductor::connect() const {
    constexpr std::chrono::seconds timeout{30};
    return cli::KafkaClient::connect(target_.clients(), std::chrono::steady_clock::now() + timeout);
}

base::Result<std::vector<int32_t>> Conductor::controller() const {
    const cli::Interruption interruption([this] { return signals_.wait({}).has_value(); });
    ASSIGN_OR_RETURN(cli::KafkaClient client, connect());
    ASSIGN_OR_RETURN(const int32_t found, client.retry([&] { return active_controller(client); }));
    if (std::ranges::find(brokers_, found, &Watch::Broker::node_id) == brokers_.end())
        return base::precondition("the active controller is node " + std::to_string(found) +
                                  ", which is no broker");
    return std::vector{found};
}

base::Result<std::vector<int32_t>> Conductor::other_voter() const {
    if (target_.is_external())
        return base::precondition("the lab knows the voters only of a cluster that it starts");
    ASSIGN_OR_RETURN(const std::vector<int32_t> active, controller());
    for (const int32_t id : voters())
        if (id != active.front()) return std::vector{id};
    return base::precondition("the active controller is the only voter");
}

std::string Conductor::describe(const std::vector<int32_t>& brokers) const {
    const auto led = leader_counts(watch_.now());
    int count = 0;
    for (const int32_t one : brokers)
        if (const auto found = led.find(one); found != led.end()) count += found->second;
    return "broker " + cli::joined(brokers) + ", which led " +
           (count == 0 ? "nothing" : cli::counted(count, "partition"));
}

}  // namespace lab
