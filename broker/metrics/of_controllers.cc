// The cluster's metadata, and who decides on it. Most is told by the active controller alone, so
// that a sum over all brokers is right.
#include "broker/metrics/table.h"
#include "common/metadata/broker_flags.h"

namespace broker::metrics {

namespace {

constexpr double milliseconds = 1e-3;

/// What the active controller tells; 0 elsewhere.
template <class Value>
void tell_if_active(const Scrape& s, Samples& to, Value value) {
    to.add(s.active ? value : Value{});
}

size_t active_brokers(const Scrape& s) {
    size_t out = 0;
    for (const auto& [id, broker] : s.image->brokers())
        if (!broker->fenced) ++out;
    return out;
}

void add_findings(const Scrape& s, Samples& to) {
    if (!s.quorum) return;
    std::set<std::string_view> found;
    if (s.quorum->symptoms)
        for (const auto& one : kafka::findings_of(*s.quorum->symptoms)) found.insert(one.kind.name);
    for (const auto& kind : kafka::finding_kinds())
        if (kind.alert == kafka::FindingKind::general_alert)
            to.add(found.count(kind.name), {std::string(kind.name)});
}

template <class Value>
void tell_quorum(const Scrape& s, Samples& to, Value QuorumFigures::*value) {
    if (s.quorum) to.add((*s.quorum).*value);
}

}  // namespace

Section of_controllers() {
    return {
        "Controllers and metadata",
        {
            {"kafka_controller_kafkacontroller_activecontrollercount",
             Kind::gauge,
             "controllers",
             {},
             "1 on the active controller. On other nodes, this and the cluster-wide counts of "
             "partitions, topics and brokers are 0.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, 1); }},
            {"kafka_controller_kafkacontroller_offlinepartitionscount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions without a leader.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, s.all_counts.offline); }},
            {"moldau_corrupt_partitions",
             Kind::gauge,
             "partitions",
             {},
             "Partitions whose leader has a corrupt segment, so that some records can't be read.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, s.all_counts.corrupt); }},
            {"kafka_controller_kafkacontroller_globaltopiccount",
             Kind::gauge,
             "topics",
             {},
             "Topics of the cluster.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, s.image->topics().size()); }},
            {"kafka_controller_kafkacontroller_globalpartitioncount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions of the cluster.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, s.all_counts.partitions); }},
            {"kafka_controller_kafkacontroller_activebrokercount",
             Kind::gauge,
             "brokers",
             {},
             "Brokers in service.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, active_brokers(s)); }},
            {"kafka_controller_kafkacontroller_fencedbrokercount",
             Kind::gauge,
             "brokers",
             {},
             "Registered brokers that are out of service, except leaving ones without replicas.",
             [](const Scrape& s, Samples& to) {
                 tell_if_active(s, to, metadata::brokers_out_of_service(*s.image).size());
             }},
            {"kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions whose leader is not the preferred replica.",
             [](const Scrape& s, Samples& to) {
                 tell_if_active(s, to, s.all_counts.led_by_stand_in);
             }},
            {"moldau_reassignments_in_progress",
             Kind::gauge,
             "partitions",
             {},
             "Partitions that are being reassigned.",
             [](const Scrape& s, Samples& to) { tell_if_active(s, to, s.all_counts.reassigned); }},
            {"kafka_controller_controllerstats_uncleanleaderelections_total",
             Kind::counter,
             "elections",
             {},
             "Unclean elections and lost sole replicas while this was the active controller.",
             [](const Scrape& s, Samples& to) { to.add(s.changes->unclean_elections()); }},
            {"moldau_failover_seconds",
             Kind::histogram,
             "seconds",
             {"reason"},
             "Time from a broker's last heartbeat until new leaders were elected, by reason: "
             "process_gone, session_timeout, shutdown, or unfit, when its disk or an event loop "
             "stalled. Counted by the active controller.",
             [](const Scrape& s, Samples& to) {
                 for (const auto& [reason, took] : s.failovers_ms)
                     to.add(took, milliseconds, {reason});
             }},
            {"moldau_partition_unavailable_seconds_total",
             Kind::counter,
             "seconds",
             {"topic"},
             "Total time that a topic's partitions had no leader, for topics where that has "
             "happened. Counted by the active controller.",
             [](const Scrape& s, Samples& to) {
                 for (const auto& [topic, seconds] : s.changes->unavailable_seconds(s.now))
                     to.add(seconds, {topic});
             }},
            {"kafka_server_raftmetrics_current_leader",
             Kind::gauge,
             "node",
             {},
             "Node id of the active controller, as far as this node knows; -1: none.",
             [](const Scrape& s, Samples& to) { tell_quorum(s, to, &QuorumFigures::leader); }},
            {"kafka_server_raftmetrics_current_epoch",
             Kind::gauge,
             "epoch",
             {},
             "Epoch of the active controller. It rises with each election.",
             [](const Scrape& s, Samples& to) { tell_quorum(s, to, &QuorumFigures::term); }},
            {"kafka_server_raftmetrics_current_vote",
             Kind::gauge,
             "node",
             {},
             "Node that this one voted for in that epoch; -1: none.",
             [](const Scrape& s, Samples& to) { tell_quorum(s, to, &QuorumFigures::vote); }},
            {"kafka_server_raftmetrics_high_watermark",
             Kind::gauge,
             "offset",
             {},
             "High watermark of the metadata log.",
             [](const Scrape& s, Samples& to) {
                 tell_quorum(s, to, &QuorumFigures::high_watermark);
             }},
            {"kafka_server_raftmetrics_log_end_offset",
             Kind::gauge,
             "offset",
             {},
             "Log end offset of this node's metadata log.",
             [](const Scrape& s, Samples& to) { tell_quorum(s, to, &QuorumFigures::log_end); }},
            {"moldau_cluster_finding",
             Kind::gauge,
             "",
             {"kind"},
             "1 on the active controller while `moldau cluster status` has a finding of that kind, "
             "otherwise 0. Only for the kinds that have no alert of their own.",
             add_findings},
            {"moldau_controller_longest_turn_cpu_seconds",
             Kind::gauge,
             "seconds",
             {},
             "CPU time of the longest task on the thread that runs this node's part in the quorum, "
             "in the last one to two minutes. Heartbeats and elections wait for it.",
             [](const Scrape& s, Samples& to) {
                 tell_quorum(s, to, &QuorumFigures::longest_turn_cpu_seconds);
             }},
        }};
}

}  // namespace broker::metrics
