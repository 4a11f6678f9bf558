// The share partitions that this broker leads.
#include <map>
#include <string>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

template <int64_t share::DeliveryCounts::*count>
void add_delivery_count(const Scrape& s, Samples& to) {
    std::map<std::string, int64_t> groups{{"", 0}};
    for (const auto& shard : s.shards)
        for (const auto& [group, counts] : shard->shares.counts) groups[group] += counts.*count;
    for (const auto& [group, sum] : groups) to.add(sum, {group});
}

void add_share_lags(const Scrape& s, Samples& to) {
    for (const auto& shard : s.shards)
        for (const auto& [key, lag] : shard->shares.lags)
            if (const auto topic = s.image->topic(key.partition.topic))
                to.add(lag, {key.group, topic->name, std::to_string(key.partition.index)});
}

void add_blocked_partitions(const Scrape& s, Samples& to) {
    std::map<std::pair<std::string, std::string>, int64_t> counts;
    for (const auto& shard : s.shards)
        for (const auto& [key, count] : shard->shares.blocked)
            counts[{key.first, std::string(kafka::name(key.second))}] += count;
    to.add(0, {"", ""});
    for (const auto& [key, count] : counts) to.add(count, {key.first, key.second});
}

void add_share_sessions(const Scrape& s, Samples& to) {
    size_t sessions = 0;
    for (const auto& shard : s.shards) sessions += shard->shares.sessions;
    to.add(sessions);
}

}  // namespace

Section of_share_groups() {
    using Counts = share::DeliveryCounts;
    const std::vector<std::string_view> group{"sharegroup"};
    return {
        "Share groups",
        {
            {"moldau_share_acquired_records_total", Kind::counter, "records", group,
             "Records delivered to members, from the partitions that this broker leads. In these "
             "counters, groups beyond the first 1,000 of a shard have an empty name, and a group's "
             "series end five minutes after its last moldau_share_lag.",
             add_delivery_count<&Counts::acquired>},
            {"moldau_share_redelivered_records_total", Kind::counter, "records", group,
             "Deliveries of records after their first.", add_delivery_count<&Counts::redelivered>},
            {"moldau_share_accepted_records_total", Kind::counter, "records", group,
             "Records that members have accepted.", add_delivery_count<&Counts::accepted>},
            {"moldau_share_released_records_total", Kind::counter, "records", group,
             "Records that members have released, or held when their sessions ended.",
             add_delivery_count<&Counts::released>},
            {"moldau_share_rejected_records_total", Kind::counter, "records", group,
             "Records that members have rejected.", add_delivery_count<&Counts::rejected>},
            {"moldau_share_expired_locks_total", Kind::counter, "records", group,
             "Records whose lock expired before they were acknowledged.",
             add_delivery_count<&Counts::expired>},
            {"moldau_share_dead_letters_total", Kind::counter, "records", group,
             "Records written to the group's dead-letter topic.",
             add_delivery_count<&Counts::dead_letters>},
            {"moldau_share_lag",
             Kind::gauge,
             "records",
             {"sharegroup", "topic", "partition"},
             "Records that are neither acknowledged nor archived. A leader reports a partition "
             "from the group's first fetch until the group has had no lag and no fetch for five "
             "minutes; at most 20,000 per shard.",
             add_share_lags},
            {"moldau_share_blocked_partitions",
             Kind::gauge,
             "partitions",
             {"sharegroup", "error"},
             "Partitions whose dead letters have failed for five seconds or more, by the error of "
             "the last attempt; at most 100 per shard.",
             add_blocked_partitions},
            {"moldau_share_sessions",
             Kind::gauge,
             "sessions",
             {},
             "Open share sessions; at most group.share.max.share.sessions.",
             add_share_sessions},
        }};
}

}  // namespace broker::metrics
