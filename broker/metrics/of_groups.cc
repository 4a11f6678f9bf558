// Consumer groups that this broker coordinates.
#include <algorithm>

#include "absl/strings/ascii.h"
#include "broker/metrics/table.h"
#include "services/groups/effects.h"

namespace broker::metrics {

namespace {

/// How far consumers could read, as far as this broker knows; nothing if it has no replica.
std::optional<base::Offset> readable_to(const Scrape& s, const Position& position) {
    const auto topic = s.image->topic(position.topic);
    if (!topic) return std::nullopt;
    const auto found = s.here.find({topic->id, position.partition});
    if (found == s.here.end()) return std::nullopt;
    return found->second->high_watermark;
}

template <class Tell>
void each_position(const Scrape& s, Tell tell) {
    for (const auto& shard : s.shards)
        for (const auto& p : shard->positions)
            tell(p, Samples::Labels{p.group, p.topic, std::to_string(p.partition)});
}

void add_group_counts(const Scrape& s, Samples& to) {
    // States without a group have a series too.
    GroupCounts all;
    for (const char* state : {"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"})
        all[{"classic", state}] = 0;
    for (const char* state : {"Empty", "Assigning", "Reconciling", "Stable"})
        all[{"consumer", state}] = 0;
    for (const char* state : {"Empty", "Stable"}) all[{"share", state}] = 0;
    for (const char* state : {"Empty", "NotReady", "Assigning", "Reconciling", "Stable"})
        all[{"streams", state}] = 0;
    for (const auto& shard : s.shards)
        for (const auto& [kind, count] : shard->group_counts) all[kind] += count;
    for (const auto& [kind, count] : all)
        to.add(count, {std::string(kind.first), absl::AsciiStrToLower(std::string(kind.second))});
}

template <groups::GroupType type>
void add_rebalances(const Scrape& s, Samples& to) {
    uint64_t all = 0;
    for (const auto& shard : s.shards) all += shard->rebalances.at(static_cast<size_t>(type));
    to.add(all);
}

std::vector<Metric> group_totals() {
    return {
        {"kafka_server_groupcoordinatormetrics_groupcount",
         Kind::gauge,
         "groups",
         {"protocol", "state"},
         "Groups by type (classic, consumer, share or streams) and state.",
         add_group_counts},
        {"kafka_server_groupcoordinatormetrics_group_completed_rebalance_total",
         Kind::counter,
         "rebalances",
         {},
         "Completed rebalances of classic groups.",
         add_rebalances<groups::GroupType::classic>},
        {"kafka_server_groupcoordinatormetrics_consumer_group_rebalance_total",
         Kind::counter,
         "rebalances",
         {},
         "Completed rebalances of consumer groups. Kafka counts those that begin.",
         add_rebalances<groups::GroupType::consumer>},
        {"kafka_server_groupcoordinatormetrics_share_group_rebalance_total",
         Kind::counter,
         "rebalances",
         {},
         "Completed rebalances of share groups.",
         add_rebalances<groups::GroupType::share>},
        {"kafka_server_groupcoordinatormetrics_streams_group_rebalance_total",
         Kind::counter,
         "rebalances",
         {},
         "Completed rebalances of streams groups.",
         add_rebalances<groups::GroupType::streams>},
    };
}

}  // namespace

Section of_groups() {
    const std::vector<std::string_view> position{"consumergroup", "topic", "partition"};
    Section out{"Consumer groups",
                {
                    {"kafka_consumergroup_members",
                     Kind::gauge,
                     "members",
                     {"consumergroup"},
                     "Members of a group. Group metrics cover only the groups that this broker "
                     "coordinates.",
                     [](const Scrape& s, Samples& to) {
                         for (const auto& shard : s.shards)
                             for (const auto& [group, figures] : shard->groups)
                                 to.add(figures.members, {group});
                     }},
                    {"moldau_consumergroup_rebalancing",
                     Kind::gauge,
                     "0 or 1",
                     {"consumergroup"},
                     "Whether a group is rebalancing.",
                     [](const Scrape& s, Samples& to) {
                         for (const auto& shard : s.shards)
                             for (const auto& [group, figures] : shard->groups)
                                 to.add(figures.is_rebalancing ? 1 : 0, {group});
                     }},
                    {"kafka_consumergroup_current_offset", Kind::gauge, "offset", position,
                     "Committed offset of a group in a partition.",
                     [](const Scrape& s, Samples& to) {
                         each_position(s, [&](const Position& p, const Samples::Labels& labels) {
                             to.add(p.offset, labels);
                         });
                     }},
                    {"kafka_consumergroup_lag", Kind::gauge, "records", position,
                     "Lag of a group in a partition. Only for partitions that this broker has a "
                     "replica of.",
                     [](const Scrape& s, Samples& to) {
                         each_position(s, [&](const Position& p, const Samples::Labels& labels) {
                             if (const auto end = readable_to(s, p))
                                 to.add(std::max<int64_t>(*end - p.offset, 0), labels);
                         });
                     }},
                    {"moldau_consumergroup_series_left_out",
                     Kind::gauge,
                     "series",
                     {},
                     "Groups and committed offsets without a series, because there are too many.",
                     [](const Scrape& s, Samples& to) {
                         size_t all = 0;
                         for (const auto& shard : s.shards) all += shard->left_out;
                         to.add(all);
                     }},
                }};
    for (Metric& total : group_totals()) out.metrics.push_back(std::move(total));
    return out;
}

}  // namespace broker::metrics
