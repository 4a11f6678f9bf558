// What this broker's partitions tell of replication.
#include <algorithm>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

using metadata::PartitionState;

/// 1 for each partition led here that is so, 0 for the others.
void tell_led(const Scrape& s, Samples& to, bool PartitionState::*is) {
    for (const auto& led : s.led)
        to.add(led.state.*is ? 1 : 0, {led.topic->name, std::to_string(led.partition->index)});
}

void tell_isr_changes(const Scrape& s, Samples& to) {
    for (const auto& [kind, count] : s.changes->isr())
        to.add(count, {kind.first == Changes::Isr::shrinks ? "shrink" : "expand", kind.second});
}

void tell_follower_lag(const Scrape& s, Samples& to) {
    std::map<base::BrokerId, int64_t> most;
    for (const auto& shard : s.shards)
        for (const auto& [follower, lag] : shard->follower_lag)
            most[follower] = std::max(most[follower], lag);
    for (const auto& [follower, lag] : most) to.add(lag, {std::to_string(follower.value)});
}

}  // namespace

Section of_partitions() {
    const std::vector<std::string_view> partition{"topic", "partition"};
    return {
        "Partitions and replicas",
        {
            {"kafka_server_replicamanager_leadercount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions that this broker leads.",
             [](const Scrape& s, Samples& to) { to.add(s.led_counts.partitions); }},
            {"kafka_server_replicamanager_partitioncount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions that this broker has a replica of.",
             [](const Scrape& s, Samples& to) { to.add(s.replicas); }},
            {"kafka_server_replicamanager_offlinereplicacount",
             Kind::gauge,
             "partitions",
             {},
             "Replicas on this broker whose log has failed.",
             [](const Scrape& s, Samples& to) {
                 to.add(std::ranges::count_if(s.here,
                                              [](const auto& one) { return !one.second->usable; }));
             }},
            {"kafka_server_replicamanager_underreplicatedpartitions",
             Kind::gauge,
             "partitions",
             {},
             "Partitions led here with a replica that is not in sync.",
             [](const Scrape& s, Samples& to) { to.add(s.led_counts.under_replicated); }},
            {"kafka_server_replicamanager_underminisrpartitioncount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions led here with too few replicas in sync for acks=all.",
             [](const Scrape& s, Samples& to) { to.add(s.led_counts.under_min_isr); }},
            {"kafka_server_replicamanager_atminisrpartitioncount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions led here whose ISR is exactly at min.insync.replicas.",
             [](const Scrape& s, Samples& to) { to.add(s.led_counts.at_min_isr); }},
            {"kafka_server_replicamanager_reassigningpartitions",
             Kind::gauge,
             "partitions",
             {},
             "Partitions led here that are being reassigned.",
             [](const Scrape& s, Samples& to) { to.add(s.led_counts.reassigned); }},
            {"kafka_server_replicamanager_isrshrinks_total",
             Kind::counter,
             "replicas",
             {},
             "Replicas that left the in-sync replicas of partitions led here.",
             [](const Scrape& s, Samples& to) { to.add(s.changes->isr(Changes::Isr::shrinks)); }},
            {"kafka_server_replicamanager_isrexpands_total",
             Kind::counter,
             "replicas",
             {},
             "Replicas that joined the in-sync replicas of partitions led here.",
             [](const Scrape& s, Samples& to) { to.add(s.changes->isr(Changes::Isr::expands)); }},
            {"moldau_isr_changes_total",
             Kind::counter,
             "replicas",
             {"change", "reason"},
             "ISR changes by reason. change=shrink: fenced, shutdown, lagging or moved. "
             "change=expand: caught_up or elected.",
             tell_isr_changes},
            {"kafka_cluster_partition_underminisr", Kind::gauge, "", partition,
             "1 for a partition led here with too few replicas in sync for acks=all, or else 0.",
             [](const Scrape& s, Samples& to) { tell_led(s, to, &PartitionState::under_min_isr); }},
            {"kafka_cluster_partition_atminisr", Kind::gauge, "", partition,
             "1 for a partition led here whose ISR is exactly at min.insync.replicas, or else 0.",
             [](const Scrape& s, Samples& to) { tell_led(s, to, &PartitionState::at_min_isr); }},
            {"moldau_follower_lag_records",
             Kind::gauge,
             "records",
             {"follower"},
             "Largest lag of a follower in any partition led here.",
             tell_follower_lag},
        }};
}

}  // namespace broker::metrics
