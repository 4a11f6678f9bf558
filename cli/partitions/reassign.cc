#include "cli/partitions/reassign.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/cluster/balance.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/overview.h"
#include "cli/partitions/disks.h"
#include "common/base/contains.h"
#include "common/kafka/messages/alter_partition_reassignments.h"
#include "common/kafka/messages/list_partition_reassignments.h"

namespace cli {

namespace {

using Partition = kafka::MetadataResponse::MetadataResponsePartition;

const std::vector<std::string> rates = {"leader.replication.throttled.rate",
                                        "follower.replication.throttled.rate"};
const std::vector<std::string> replica_lists = {"leader.replication.throttled.replicas",
                                                "follower.replication.throttled.replicas"};

std::vector<int32_t> without(std::vector<int32_t> ids, const std::vector<int32_t>& gone) {
    std::erase_if(ids, [&](int32_t id) { return base::contains(gone, id); });
    return ids;
}

const Partition* find(const kafka::MetadataResponse& metadata, const std::string& topic,
                      int32_t partition) {
    for (const auto& t : metadata.topics)
        for (const auto& p : t.partitions)
            if (t.name == topic && p.partition_index == partition) return &p;
    return nullptr;
}

base::Status fill_in(KafkaClient& client, std::vector<Moving>& moves) {
    if (moves.empty()) return base::ok();
    ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
    DisksOfBrokers disks(client);
    const auto size = [&](const Moving& m, int32_t broker) {
        return disks.size(broker, m.topic, m.partition);
    };
    for (Moving& m : moves) {
        const Partition* p = find(metadata, m.topic, m.partition);
        if (!p) continue;
        m.bytes = size(m, p->leader_id);
        for (int32_t id : m.adding)
            m.copies.push_back(
                {.broker = id, .in_sync = base::contains(p->isr_nodes, id), .bytes = size(m, id)});
    }
    return base::ok();
}

}  // namespace

std::vector<int32_t> Moving::target() const { return without(replicas, removing); }

std::optional<int> Moving::percent() const {
    if (!bytes) return std::nullopt;
    int64_t all = 0, there = 0;
    for (const Copy& copy : copies) {
        if (!copy.in_sync && !copy.bytes) return std::nullopt;
        all += std::max<int64_t>(*bytes, 1);
        there += copy.in_sync ? std::max<int64_t>(*bytes, 1) : std::min(*copy.bytes, *bytes);
    }
    return all == 0 ? 100 : static_cast<int>(100 * there / all);
}

Json Moving::json() const {
    Json out{{"topic", topic},    {"partition", partition}, {"replicas", replicas},
             {"to", target()},    {"adding", adding},       {"removing", removing},
             {"percent", Json()}, {"copies", Json::array()}};
    if (const auto p = percent()) out["percent"] = *p;
    for (const Copy& copy : copies) {
        Json one{{"broker", copy.broker}, {"in_sync", copy.in_sync}, {"bytes", Json()}};
        if (copy.bytes) one["bytes"] = *copy.bytes;
        out["copies"].push_back(std::move(one));
    }
    return out;
}

base::Result<std::vector<Moving>> moves_under_way(KafkaClient& client, bool progress) {
    kafka::ListPartitionReassignmentsRequest request;
    request.timeout_ms = client.request_timeout_ms();
    request.topics.reset();
    ASSIGN_OR_RETURN(const auto answer,
                     client.call<kafka::ListPartitionReassignmentsResponse>(request));
    RETURN_IF_ERROR(check_error(answer, "can't list what moves"));
    std::vector<Moving> out;
    for (const auto& topic : answer.topics)
        for (const auto& p : topic.partitions)
            out.push_back({.topic = topic.name,
                           .partition = p.partition_index,
                           .replicas = p.replicas,
                           .adding = p.adding_replicas,
                           .removing = p.removing_replicas,
                           .bytes = {},
                           .copies = {}});
    if (progress) RETURN_IF_ERROR(fill_in(client, out));
    return out;
}

void print_moving(const std::vector<Moving>& moves, Format format) {
    auto json = Json::array();
    Table table({"TOPIC", "P", "REPLICAS", "TO", "COPIED", "ADDING"});
    for (const Moving& m : moves) {
        json.push_back(m.json());
        std::string adding;
        for (const auto& copy : m.copies) {
            adding += (adding.empty() ? "" : ", ") + std::to_string(copy.broker);
            if (copy.in_sync) adding += " in sync";
            else if (copy.bytes && m.bytes)
                adding += " " + bytes_text(*copy.bytes) + " of " + bytes_text(*m.bytes);
        }
        const auto percent = m.percent();
        table.add({m.topic, std::to_string(m.partition), joined(m.replicas), joined(m.target()),
                   percent ? std::to_string(*percent) + " %" : "?", adding});
    }
    if (format == Format::json) print_json(json);
    else if (moves.empty()) std::printf("nothing moves\n");
    else table.print();
}

base::Result<kafka::MetadataResponse> settle(const kafka::MetadataResponse& before,
                                             const std::vector<Moving>& moves,
                                             kafka::MetadataResponse after) {
    std::map<std::pair<std::string, int32_t>, std::vector<int32_t>> earlier, targets;
    for (const auto& t : before.topics)
        for (const auto& p : t.partitions)
            earlier[{t.name.value_or(""), p.partition_index}] = p.replica_nodes;
    for (const Moving& m : moves) targets[{m.topic, m.partition}] = m.target();
    for (auto& t : after.topics)
        for (auto& p : t.partitions) {
            const std::pair key(t.name.value_or(""), p.partition_index);
            if (const auto target = targets.find(key); target != targets.end()) {
                p.replica_nodes = target->second;
                continue;
            }
            // A move that ended before the listing, or began after it, lengthens one of the lists.
            const auto old = earlier.find(key);
            if (old == earlier.end() || old->second.size() > p.replica_nodes.size()) continue;
            if (old->second.size() < p.replica_nodes.size()) p.replica_nodes = old->second;
            else if (!std::ranges::is_permutation(old->second, p.replica_nodes))
                return absl::AbortedError(format_partition(key.first, key.second) + " is moving");
        }
    return after;
}

base::Result<kafka::MetadataResponse> settled_metadata(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto balance, balance_status_if_any(client));
    ASSIGN_OR_RETURN(const auto before, complete_metadata(client));
    ASSIGN_OR_RETURN(const auto moves, moves_under_way(client, false));
    ASSIGN_OR_RETURN(auto after, complete_metadata(client));
    std::erase_if(after.brokers, [&](const auto& b) {
        return is_closed_state(balance_state_of(balance, b.node_id));
    });
    return settle(before, moves, std::move(after));
}

base::Status alter_moves(KafkaClient& client, const std::vector<Wanted>& wanted) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.timeout_ms = client.request_timeout_ms();
    std::map<std::string, size_t> topics;
    for (const Wanted& w : wanted) {
        const auto [it, is_new] = topics.emplace(w.topic, request.topics.size());
        if (is_new) request.topics.emplace_back().name = w.topic;
        request.topics[it->second].partitions.push_back(
            {.partition_index = w.partition, .replicas = w.to});
    }
    ASSIGN_OR_RETURN(const auto answer,
                     client.call<kafka::AlterPartitionReassignmentsResponse>(request));
    RETURN_IF_ERROR(check_error(answer, "can't move anything"));
    std::vector<std::string> refused;
    for (const auto& t : answer.responses)
        for (const auto& p : t.partitions) {
            if (p.error_code == kafka::ErrorCode::none) continue;
            refused.push_back(base::message(
                check_error(p, "can't move " + format_partition(t.name, p.partition_index))));
        }
    if (refused.empty()) return base::ok();
    std::string why = absl::StrJoin(refused, "\n");
    if (wanted.size() > 1)
        why += "\n" + std::to_string(wanted.size() - refused.size()) + " of " +
               std::to_string(wanted.size()) + " were taken: moldau partition status";
    return base::precondition(why);
}

base::Result<std::vector<Alteration>> set_throttle(KafkaClient& client, const Moves& moves,
                                                   const kafka::MetadataResponse& metadata,
                                                   int64_t bytes_per_second) {
    std::vector<Alteration> changes;
    for (const auto& [topic, throttled] : throttled_replicas(moves, metadata))
        changes.push_back({ConfigOf::topic,
                           topic,
                           {{replica_lists[0], absl::StrJoin(throttled.leaders, ",")},
                            {replica_lists[1], absl::StrJoin(throttled.followers, ",")}}});
    const std::string rate = std::to_string(bytes_per_second);
    for (int32_t id : concerned(moves, metadata))
        changes.push_back(
            {ConfigOf::broker, std::to_string(id), {{rates[0], rate}, {rates[1], rate}}});
    RETURN_IF_ERROR(alter_configs(client, changes, "can't throttle replicas"));
    return changes;
}

base::Result<std::vector<std::string>> clear_throttles(KafkaClient& client,
                                                       const std::vector<Alteration>& set) {
    std::vector<std::string> out;
    ASSIGN_OR_RETURN(const auto access, topics_by_access(client, rights::Operation::alter_configs));
    const std::vector<std::string>& topics = access.allowed;
    // With `set`, the caller knows which topics it has throttled.
    if (set.empty())
        warn_of_denied_topics("clearing the throttle", rights::Operation::alter_configs,
                              access.denied);
    ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
    std::vector<Alteration> changes;
    const auto clear = [&](ConfigOf what, const std::string& owner) {
        if (std::ranges::any_of(changes,
                                [&](const auto& c) { return c.what == what && c.owner == owner; }))
            return;
        const auto& options = what == ConfigOf::topic ? replica_lists : rates;
        changes.push_back({what, owner, {{options[0], std::nullopt}, {options[1], std::nullopt}}});
    };
    const auto clear_told = [&](ConfigOf what, const Config& config) {
        const std::string who = (what == ConfigOf::topic ? "topic " : "broker ") + config.owner;
        if (!base::contains(out, who)) out.push_back(who);
        clear(what, config.owner);
    };
    for (const Alteration& a : set) clear(a.what, a.owner);
    if (!topics.empty()) {
        ASSIGN_OR_RETURN(Connection * connection, client.any());
        ASSIGN_OR_RETURN(const auto configs, describe_configs(*connection, ConfigOf::topic, topics,
                                                              replica_lists, client.deadline()));
        for (const Config& c : configs)
            if (!c.is_default) clear_told(ConfigOf::topic, c);
    }
    for (const auto& b : cluster.brokers) {
        if (b.is_fenced) {
            // It can't be asked, and would come back with its throttle.
            clear(ConfigOf::broker, std::to_string(b.broker_id));
            continue;
        }
        ASSIGN_OR_RETURN(Connection * connection, client.broker(b.broker_id));
        ASSIGN_OR_RETURN(const auto configs,
                         describe_configs(*connection, ConfigOf::broker,
                                          {std::to_string(b.broker_id)}, rates, client.deadline()));
        for (const Config& c : configs)
            if (c.source == "broker, dynamic") clear_told(ConfigOf::broker, c);
    }
    RETURN_IF_ERROR(alter_configs(client, changes, "can't remove the throttle"));
    return out;
}

}  // namespace cli
