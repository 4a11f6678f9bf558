// Consumer groups that this broker coordinates.
#include <algorithm>

#include "broker/metrics/table.h"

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

}  // namespace

Section of_groups() {
    const std::vector<std::string_view> position{"consumergroup", "topic", "partition"};
    return {"Consumer groups",
            {
                {"kafka_consumergroup_members",
                 Kind::gauge,
                 "members",
                 {"consumergroup"},
                 "Members of a group. Group metrics cover only the groups that this broker "
                 "coordinates.",
                 [](const Scrape& s, Samples& to) {
                     for (const auto& shard : s.shards)
                         for (const auto& [group, members] : shard->group_members)
                             to.add(members, {group});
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
}

}  // namespace broker::metrics
