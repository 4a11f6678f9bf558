// Links to other clusters.
#include <algorithm>
#include <string>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

LinkFiguresByName link_totals(const Scrape& s) {
    LinkFiguresByName totals;
    for (const auto& shard : s.shards)
        for (const auto& [name, link] : shard->links) {
            LinkFigures& total = totals[name];
            total.max_lag_ms = std::max(total.max_lag_ms, link.max_lag_ms);
            total.lag_records += link.lag_records;
            total.failed_partitions += link.failed_partitions;
            total.tombstone_risk_partitions += link.tombstone_risk_partitions;
            total.copied_bytes += link.copied_bytes;
            total.missed_records += link.missed_records;
            total.sync_age_ms.insert(link.sync_age_ms.begin(), link.sync_age_ms.end());
        }
    return totals;
}

template <auto figure, int per_unit = 1>
void add_link_figure(const Scrape& s, Samples& to) {
    for (const auto& [name, link] : link_totals(s))
        to.add(static_cast<double>(link.*figure) / per_unit, {name});
}

void add_link_sync_ages(const Scrape& s, Samples& to) {
    for (const auto& [name, link] : link_totals(s))
        for (const auto& [kind, age_ms] : link.sync_age_ms)
            to.add(static_cast<double>(age_ms) / 1000, {name, kind});
}

}  // namespace

Section of_links() {
    using Of = LinkFigures;
    const std::vector<std::string_view> by_link = {"link"};
    return {
        "Cluster links",
        {
            {"moldau_link_lag_seconds", Kind::gauge, "seconds", by_link,
             "For how long the source has had a record that is not committed here, or has not "
             "responded: the maximum of the copies that this broker leads. It also grows while a "
             "copy is paused or has failed.",
             add_link_figure<&Of::max_lag_ms, 1000>},
            {"moldau_link_lag_records", Kind::gauge, "records", by_link,
             "Offsets by which those copies are behind the source's last response.",
             add_link_figure<&Of::lag_records>},
            {"moldau_link_failed_partitions", Kind::gauge, "partitions", by_link,
             "Those that have stopped copying; `moldau link status` says why.",
             add_link_figure<&Of::failed_partitions>},
            {"moldau_link_tombstone_risk_partitions", Kind::gauge, "partitions", by_link,
             "Compacted ones that are behind by more than half of their delete.retention.ms. After "
             "all of it, the source may remove a tombstone before it is copied.",
             add_link_figure<&Of::tombstone_risk_partitions>},
            {"moldau_link_copied_bytes_total", Kind::counter, "bytes", by_link,
             "Fetched from the source and appended.", add_link_figure<&Of::copied_bytes>},
            {"moldau_link_missed_records_total", Kind::counter, "records", by_link,
             "Offsets that were skipped, as the source deleted them before they were copied.",
             add_link_figure<&Of::missed_records>},
            {"moldau_link_sync_age_seconds",
             Kind::gauge,
             "seconds",
             {"link", "kind"},
             "Time since topics, options, groups' positions, ACLs or quotas were last synced. Only "
             "the broker that syncs the link has it, and only after the first success.",
             add_link_sync_ages},
        }};
}

}  // namespace broker::metrics
