#include "cli/cluster/health.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"

namespace cli {
namespace {

using Broker = kafka::DescribeClusterResponse::DescribeClusterBroker;
using Partition = kafka::MetadataResponse::MetadataResponsePartition;

constexpr size_t max_listed = 5;

bool out_of_sync(const Partition& p) { return p.isr_nodes.size() < p.replica_nodes.size(); }

/// No partition needs more replicas in sync than it has (KIP-966).
bool below(const Partition& p, int64_t min_isr) {
    const auto needed = std::min<int64_t>(min_isr, static_cast<int64_t>(p.replica_nodes.size()));
    return static_cast<int64_t>(p.isr_nodes.size()) < needed;
}

/// The registered broker at that address; nothing: none.
const Broker* broker_at(const Witness& best, const Endpoint& address) {
    const auto found = std::ranges::find_if(best.cluster.brokers, [&](const Broker& b) {
        return same_place({b.host, static_cast<uint16_t>(b.port)}, address);
    });
    return found == best.cluster.brokers.end() ? nullptr : &*found;
}

void count_brokers(const Survey& survey, Health& out) {
    const Witness* best = survey.best();
    for (const Witness& w : survey.witnesses) {
        const Broker* broker = best == nullptr ? nullptr : broker_at(*best, w.address);
        const auto id = broker ? std::optional(broker->broker_id) : std::nullopt;
        out.answering += w.answers() ? 1 : 0;
        const bool may_be_stopped = broker && (broker->is_fenced || base::contains(out.left, *id));
        if (!w.answers() && !may_be_stopped) {
            out.silent.push_back({id, w.address.text(), w.silence});
            if (id) out.silent_brokers[*id] = w.silence;
        }
        if (!w.lost_majority.empty()) out.lost_majority = w.lost_majority;
        if (w.mixed && id) out.mixed.push_back(*id);
        for (const std::string& warning : w.certificate_warnings)
            if (id)
                out.certificate_warnings.insert("broker " + std::to_string(*id) + ", " + warning);
        if (w.answers() && w.quorum_known && !w.quorum && best->quorum && id)
            out.cut_off.push_back(*id);
    }
    if (best == nullptr) return;
    out.cluster = best->cluster.cluster_id;
    out.registered = best->cluster.brokers.size();
    for (const Broker& b : best->cluster.brokers)
        if (b.is_fenced) out.fenced.push_back(b.broker_id);
    std::ranges::sort(out.fenced);
    for (const int32_t id : out.fenced)
        if (!base::contains(out.left, id)) out.out_of_service.insert(id);
    std::ranges::sort(out.cut_off);
    std::ranges::sort(out.mixed);
    if (!best->quorum) return;
    out.controller = best->quorum->leader_id;
    out.epoch = best->quorum->leader_epoch;
    out.unheard = unheard_voters(*best->quorum);
}

/// Metadata also lists every replica of a broker that is out of service as offline.
void note_offline(const std::string& topic, const Partition& p, const std::set<int32_t>& serving,
                  Health& out) {
    if (p.leader_id >= 0 && p.offline_replicas.empty()) return;
    const std::string partition = topic + "-" + std::to_string(p.partition_index);
    for (const int32_t id : p.offline_replicas)
        if (serving.contains(id)) out.offline_logs.push_back({id, partition});
    if (p.leader_id >= 0) return;
    out.leaderless.push_back(partition);
    if (p.offline_replicas.size() < p.replica_nodes.size()) out.may_force = true;
    out.awaited.insert(p.offline_replicas.begin(), p.offline_replicas.end());
}

void note_lagging(const Partition& p, const std::set<int32_t>& serving, Health& out) {
    if (p.leader_id < 0) return;
    for (const int32_t id : p.replica_nodes)
        if (serving.contains(id) && !base::contains(p.isr_nodes, id) &&
            !base::contains(p.offline_replicas, id))
            out.lagging.insert(id);
}

void count_partitions(const kafka::MetadataResponse& metadata, const MinIsr& min_isr, Health& out) {
    std::set<int32_t> serving;
    for (const auto& broker : metadata.brokers) serving.insert(broker.node_id);
    for (const auto& topic : metadata.topics) {
        ++out.topics;
        const auto needed = min_isr.find(topic.name.value_or(""));
        if (topic.name && std::ranges::any_of(topic.partitions, [](const Partition& p) {
                return p.leader_id < 0 || out_of_sync(p);
            }))
            out.degraded.push_back(*topic.name);
        if (needed != min_isr.end() && has_no_spare_replica(topic, needed->second))
            out.without_spare.push_back(needed->first);
        for (const auto& p : topic.partitions) {
            ++out.partitions;
            note_offline(topic.name.value_or(""), p, serving, out);
            if (!out_of_sync(p)) continue;
            ++out.under_replicated;
            note_lagging(p, serving, out);
            if (needed != min_isr.end() && below(p, needed->second)) ++out.under_min_isr;
        }
    }
}

Json findings_json(const std::vector<kafka::Finding>& findings) {
    auto out = Json::array();
    for (const auto& [kind, symptom, remedy, nodes] : findings)
        out.push_back({{"kind", kind.name},
                       {"severity", kafka::name(kind.severity)},
                       {"symptom", symptom},
                       {"remedy", remedy},
                       {"nodes", nodes},
                       {"alert", kind.alert}});
    return out;
}

Json blocked_queues_json(const std::vector<kafka::BlockedQueue>& queues) {
    auto out = Json::array();
    for (const auto& [group, topic, partition, cause] : queues)
        out.push_back(
            {{"group", group}, {"topic", topic}, {"partition", partition}, {"cause", cause}});
    return out;
}

const char* name(State state) {
    switch (state) {
        case State::healthy:
            return "healthy";
        case State::degraded:
            return "degraded";
        default:
            return "unavailable";
    }
}

}  // namespace

bool has_no_spare_replica(const kafka::MetadataResponse::MetadataResponseTopic& topic,
                          int64_t min_isr) {
    return std::ranges::any_of(topic.partitions, [&](const Partition& p) {
        return p.replica_nodes.size() > 1 && std::ssize(p.replica_nodes) <= min_isr;
    });
}

std::string no_spare_replica_text(const std::vector<std::string>& topics) {
    const std::string others =
        topics.size() > 1 ? " and " + counted(std::ssize(topics) - 1, "other topic") : "";
    return "min.insync.replicas requires all replicas of '" + topics.front() + "'" + others +
           ". While one is down or restarts, acks=all fails and consumers get no new records. Add "
           "a replica (moldau topic alter TOPIC -r N), or lower that option";
}

std::vector<std::string> topics_out_of_sync(const kafka::MetadataResponse& metadata) {
    std::vector<std::string> out;
    for (const auto& topic : metadata.topics)
        if (topic.name && std::ranges::any_of(topic.partitions, out_of_sync))
            out.push_back(*topic.name);
    return out;
}

void drop_unfinished_replicas(ClusterOverview& overview) {
    for (auto& topic : overview.metadata.topics)
        for (Partition& p : topic.partitions) {
            const std::string name = topic.name.value_or("");
            const auto adding = overview.adding.find({name, p.partition_index});
            if (adding == overview.adding.end() || below(p, overview.min_isr[name])) continue;
            if (p.isr_nodes.size() + adding->second.size() >= p.replica_nodes.size())
                p.replica_nodes = p.isr_nodes;
        }
}

Health health_of(const Survey& survey, const base::Result<kafka::MetadataResponse>& metadata,
                 const MinIsr& min_isr, const BalanceStatus& balance) {
    Health out;
    out.cordoned = brokers_in_state(balance, "cordoned");
    out.leaving = brokers_in_state(balance, "leaving");
    out.left = brokers_in_state(balance, "left");
    count_brokers(survey, out);
    const Witness* best = survey.best();
    if (best == nullptr) return out;
    if (!metadata.ok()) {
        out.unread = base::message(metadata.status());
        return out;
    }
    count_partitions(*metadata, min_isr, out);
    if (!best->quorum_known && metadata->controller_id >= 0)
        out.controller = metadata->controller_id;
    return out;
}

State Health::state() const {
    if (answering == 0 || !controller || registered == fenced.size()) return State::unavailable;
    return problems().empty() ? State::healthy : State::degraded;
}

std::vector<kafka::Finding> Health::findings() const {
    std::vector<kafka::Finding> out;
    if (answering > 0) {
        out = kafka::findings_of(*this);
    } else {
        std::string all = "no broker answers";
        for (size_t i = 0; i < silent.size(); ++i) all += (i == 0 ? ": " : ", ") + silent[i].why;
        out.push_back(
            {.kind = {"no_broker", kafka::FindingKind::Severity::critical, "MoldauNodeDown"},
             .symptom = all,
             .remedy = "Start the brokers, or name others: -b HOST:PORT, or the "
                       "environment variable MOLDAU_BROKERS."});
    }
    for (kafka::Finding& one : out) one.symptom = displayable(one.symptom);
    return out;
}

std::set<int32_t> Health::blamed_nodes() const {
    std::set<int32_t> out;
    for (const auto& one : findings()) out.insert(one.nodes.begin(), one.nodes.end());
    return out;
}

std::vector<std::string> Health::problems() const {
    std::vector<std::string> out;
    for (const auto& one : findings())
        if (!one.is_warning()) out.push_back(one.symptom);
    return out;
}

std::vector<std::string> Health::what_to_do() const {
    if (!controller && !lost_majority.empty()) return {lost_majority};
    std::vector<std::string> out;
    for (const auto& one : findings())
        if (!one.is_warning() && !one.remedy.empty() && !base::contains(out, one.remedy))
            out.push_back(one.remedy);
    for (const CatchUp& one : catch_ups) out.push_back(one.text() + ".");
    if (!unheard.empty()) out.emplace_back("To see more: moldau controller status");
    if (!out_of_service.empty()) out.emplace_back("To see more: moldau broker list");
    if (degraded.empty()) return out;
    std::string topics = "To see more: moldau topic describe";
    for (size_t i = 0; i < std::min(degraded.size(), max_listed); ++i) topics += " " + degraded[i];
    if (degraded.size() > max_listed)
        topics += " (and " + std::to_string(degraded.size() - max_listed) +
                  " more topics: cluster status -o json)";
    out.push_back(std::move(topics));
    return out;
}

std::vector<std::string> Health::notes() const {
    std::vector<std::string> out;
    for (const Silent& s : silent)
        if (!s.broker && answering > 0)
            out.push_back(s.why + "; no broker of this cluster has that address");
    if (!mixed.empty())
        out.push_back("anybody can do everything at the controller listener of " +
                      base::numbered("broker", mixed) +
                      " without TLS: take controller.listener.ssl.migration.enable away once all "
                      "nodes speak TLS");
    if (!without_spare.empty()) out.push_back(no_spare_replica_text(without_spare));
    return out;
}

std::string Health::line(bool colour) const {
    const State now = state();
    std::string text = absl::AsciiStrToUpper(name(now));
    if (colour)
        text = coloured(text, now == State::healthy ? Colour::green : Colour::red, STDOUT_FILENO);
    std::string out = (cluster.empty() ? "(no id)" : cluster) + "  " + text + "  ";
    if (answering == 0) return out + "no broker answers";
    out += std::to_string(registered - fenced.size()) + "/" + std::to_string(registered) +
           " brokers  ";
    out += controller ? "controller b" + std::to_string(*controller) : "no controller";
    if (epoch) out += "  epoch " + std::to_string(*epoch);
    const auto count = [this](size_t n) { return unread.empty() ? std::to_string(n) : "?"; };
    out += "  offline " + count(leaderless.size()) + "  under-min-isr " + count(under_min_isr) +
           "  under-replicated " + count(under_replicated);
    if (!cordoned.empty()) out += "  cordoned " + joined(cordoned);
    if (!leaving.empty()) out += "  leaving " + joined(leaving);
    if (!left.empty()) out += "  left " + joined(left);
    if (!backups.age.empty()) out += "  last backup " + backups.age + " ago";
    return out;
}

nlohmann::ordered_json Health::json() const {
    auto replicas = Json::array();
    for (const auto& log : offline_logs)
        replicas.push_back({{"partition", log.partition}, {"broker", log.broker}});
    auto silences = Json::array();
    for (const Silent& s : silent)
        silences.push_back({{"broker", s.broker ? Json(*s.broker) : Json()},
                            {"address", s.address},
                            {"why", s.why}});
    auto degraded_nodes = Json::array();
    for (const auto& one : degradations)
        degraded_nodes.push_back(
            {{"node", one.node_id},
             {"cause", one.cause},
             {"directory", one.directory.empty() ? Json() : Json(one.directory)},
             {"message", one.message}});
    auto catching_up = Json::array();
    for (const CatchUp& one : catch_ups) catching_up.push_back(one.json());
    return {{"cluster", cluster.empty() ? Json() : Json(cluster)},
            {"state", name(state())},
            {"healthy", state() == State::healthy},
            {"brokers", registered},
            {"active", registered - fenced.size()},
            {"fenced", fenced},
            {"cordoned", cordoned},
            {"leaving", leaving},
            {"left", left},
            {"answering", answering},
            {"silent", silences},
            {"cut_off", cut_off},
            {"controller", controller ? Json(*controller) : Json()},
            {"epoch", epoch ? Json(*epoch) : Json()},
            {"unheard_controllers", unheard},
            {"degraded_nodes", degraded_nodes},
            {"blocked_queues", blocked_queues_json(blocked_queues)},
            {"topics", topics},
            {"partitions", partitions},
            {"offline", leaderless.size()},
            {"under_min_isr", under_min_isr},
            {"under_replicated", under_replicated},
            {"catching_up", catching_up},
            {"degraded_topics", degraded},
            {"offline_partitions", leaderless},
            {"offline_replicas", replicas},
            {"certificate_warnings", certificate_warnings},
            {"config_warnings", config_warnings},
            {"last_backup_ms", last_backup_ms ? Json(*last_backup_ms) : Json()},
            {"backup_warning", backups.problem.empty() ? Json() : Json(backups.problem)},
            {"findings", findings_json(findings())},
            {"problems", problems()},
            {"what_to_do", what_to_do()},
            {"notes", notes()}};
}

}  // namespace cli
