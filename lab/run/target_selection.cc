// The part of Conductor that selects the brokers that a fault hits.
#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/numbers.h"
#include "cli/client/kafka_client.h"
#include "cli/terminal/output.h"
#include "lab/cluster/controllers.h"
#include "lab/run/conductor.h"
#include "lab/run/setup.h"

namespace cli::trial {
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
        if (!rack.empty() && std::ranges::find(racks, rack) == racks.end()) racks.push_back(rack);
    }
    if (!out.empty()) return out;
    std::string there;
    for (const std::string& one : racks) there += (there.empty() ? "" : ", ") + one;
    return base::precondition("no broker is in zone " + name + "; " +
                              (there.empty() ? "none has a rack" : "there are " + there));
}

/// Resolves a selector whose result never changes: a broker id or a zone.
base::Result<std::vector<int32_t>> brokers_named(const lab::Who& who,
                                                 const std::vector<Watch::Broker>& brokers) {
    if (who.kind == lab::Who::Kind::zone) return in_zone(who.name, brokers);
    const std::vector<int32_t> all = ids_of(brokers);
    if (std::ranges::find(all, who.id) != all.end()) return std::vector{who.id};
    return base::precondition("there is no broker " + std::to_string(who.id) + ", but " +
                              joined(all));
}

/// The name of the load's topic in scenarios, whatever its name in the cluster.
constexpr const char* load_topic_alias = "lab";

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

base::Status check_index(const NamedPartition& wanted, size_t count) {
    if (wanted.index < count) return base::ok();
    return base::precondition("there is no partition " + wanted.topic + "-" +
                              std::to_string(wanted.index) + ", but " + wanted.topic + "-0 to " +
                              wanted.topic + "-" + std::to_string(count - 1));
}

/// The leader of a partition of a topic that the lab does not watch; -1 if it has none.
base::Result<int32_t> fetch_leader(KafkaClient& client, const NamedPartition& wanted) {
    ASSIGN_OR_RETURN(const auto metadata,
                     client.retry([&] { return client.metadata(std::vector{wanted.topic}); }));
    if (metadata.topics.empty() || metadata.topics[0].partitions.empty())
        return base::precondition("there is no topic '" + wanted.topic +
                                  "' that the lab may see; its own is called lab, as in lab-0");
    const auto& partitions = metadata.topics[0].partitions;
    RETURN_IF_ERROR(check_index(wanted, partitions.size()));
    for (const auto& one : partitions)
        if (std::cmp_equal(one.partition_index, wanted.index)) return one.leader_id;
    return -1;
}

base::Status find_partition(const lab::Scenario& scenario, const std::string& name,
                            KafkaClient& client) {
    ASSIGN_OR_RETURN(const NamedPartition wanted, named_partition(name));
    // The load's topics are created later.
    for (const NewTopic& own : topics_for(scenario, load_topic_alias, false))
        if (own.name == wanted.topic)
            return check_index(wanted, static_cast<size_t>(own.partitions));
    return fetch_leader(client, wanted).status();
}

}  // namespace

base::Status Conductor::finds_all(const lab::Scenario& scenario,
                                  const std::vector<Watch::Broker>& brokers, KafkaClient& client) {
    for (const lab::Instruction& one : scenario.instructions)
        for (const lab::Who& who : {one.who, one.other}) {
            if (who.kind == lab::Who::Kind::broker || who.kind == lab::Who::Kind::zone)
                RETURN_IF_ERROR(brokers_named(who, brokers).status());
            if (who.kind == lab::Who::Kind::leader && !who.name.empty())
                RETURN_IF_ERROR(find_partition(scenario, who.name, client));
        }
    return base::ok();
}

std::vector<int32_t> Conductor::all() const { return ids_of(brokers_); }

base::Result<std::vector<int32_t>> Conductor::find(const lab::Who& who) {
    using lab::Who;
    switch (who.kind) {
        case Who::Kind::broker:
        case Who::Kind::zone:
            return brokers_named(who, brokers_);
        case Who::Kind::leader: {
            ASSIGN_OR_RETURN(const int32_t found, leader(who.name));
            return std::vector{found};
        }
        case Who::Kind::follower: {
            const auto led = led_by_each(watch_.now());
            if (led.empty()) return base::precondition("no broker has a replica");
            return std::vector{std::ranges::min_element(led, {}, [](const auto& one) {
                                   return one.second;
                               })->first};
        }
        case Who::Kind::controller: {
            ASSIGN_OR_RETURN(const int32_t found, controller());
            return std::vector{found};
        }
        case Who::Kind::same:
            return last_;
        case Who::Kind::all:
            break;
    }
    return all();
}

base::Result<int32_t> Conductor::leader(const std::string& partition) const {
    const std::vector<Told> told = watch_.now();
    if (partition.empty()) {
        const auto led = led_by_each(told);
        const auto most =
            std::ranges::max_element(led, {}, [](const auto& one) { return one.second; });
        if (most == led.end() || most->second == 0) return base::precondition("no broker leads");
        return most->first;
    }
    ASSIGN_OR_RETURN(const NamedPartition wanted, named_partition(partition));
    int32_t found = -1;
    if (wanted.topic == load_topic_alias) {
        found = told[wanted.index].leader;  // finds_all() has checked the index
    } else {
        const Interruption interruption([this] { return signals_.wait({}).has_value(); });
        ASSIGN_OR_RETURN(KafkaClient client, connect());
        ASSIGN_OR_RETURN(found, fetch_leader(client, wanted));
    }
    if (found < 0) return base::precondition(partition + " has no leader");
    return found;
}

base::Result<KafkaClient> Conductor::connect() const {
    constexpr std::chrono::seconds timeout{30};
    return KafkaClient::connect(target_.clients(), std::chrono::steady_clock::now() + timeout);
}

base::Result<int32_t> Conductor::controller() const {
    const Interruption interruption([this] { return signals_.wait({}).has_value(); });
    ASSIGN_OR_RETURN(KafkaClient client, connect());
    ASSIGN_OR_RETURN(const int32_t found, client.retry([&] { return active_controller(client); }));
    if (std::ranges::find(brokers_, found, &Watch::Broker::node_id) == brokers_.end())
        return base::precondition("the active controller is node " + std::to_string(found) +
                                  ", which is no broker");
    return found;
}

std::string Conductor::described(const std::vector<int32_t>& brokers) const {
    const auto led = led_by_each(watch_.now());
    int count = 0;
    for (const int32_t one : brokers)
        if (const auto found = led.find(one); found != led.end()) count += found->second;
    return "broker " + joined(brokers) + ", which led " +
           (count == 0 ? "nothing" : counted(count, "partition"));
}

}  // namespace cli::trial
