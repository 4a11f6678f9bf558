// The totals of a link's progress, as the command line and the console show them.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "common/kafka/messages/describe_links.h"

namespace kafka {

using DescribedLink = DescribeLinksResponse::Link;
using DescribedCopy = DescribeLinksResponse::Topic;
using DescribedCopyPartition = DescribeLinksResponse::Partition;

/// A source that is being written is always a little ahead.
inline constexpr int64_t caught_up_lag_ms = 1000;

inline bool has_failed(const DescribedCopyPartition& p) {
    return p.failure != base::CopyFailure::none;
}

/// The offsets that the source has and the copy lacks, if the leader knows both ends.
inline std::optional<int64_t> lag_records(const DescribedCopyPartition& p) {
    if (p.report_age_ms < 0 || p.progress.source_end_offset < 0 || p.progress.end_offset < 0)
        return std::nullopt;
    return std::max<int64_t>(p.progress.source_end_offset - p.progress.end_offset, 0);
}

inline std::optional<int64_t> lag_ms(const DescribedCopyPartition& p) {
    if (p.report_age_ms < 0 || p.progress.lag_ms < 0) return std::nullopt;
    return p.progress.lag_ms;
}

inline bool is_caught_up(const DescribedCopyPartition& p) {
    // A source that hangs has no records that are known to be missing, but the lag grows.
    return !has_failed(p) && p.progress.error.empty() &&
           lag_ms(p).value_or(INT64_MAX) <= caught_up_lag_ms;
}

/// All but `partitions` concern only the topics that are not cut over.
struct CopyTotals {
    int64_t partitions = 0;
    int64_t read_only = 0;
    int64_t failed = 0;
    int64_t behind = 0;  // not caught up; includes failed, paused and unreported ones
    /// Empty if a partition's is unknown, as it is after a failure, or if none is read-only.
    std::optional<int64_t> lag_ms;  // the highest
    std::optional<int64_t> lag_records;
    int64_t bytes = 0;  // as far as reported
    int64_t bytes_per_second = 0;
    std::string error;  // the first one that is being retried
};

inline CopyTotals copy_totals(std::span<const DescribedCopy> topics) {
    CopyTotals out;
    int64_t max_ms = 0, records = 0;
    bool ms_known = true, records_known = true;
    for (const DescribedCopy& topic : topics) {
        out.partitions += std::ssize(topic.partitions);
        if (base::is_cut_over(topic.state)) continue;
        for (const DescribedCopyPartition& p : topic.partitions) {
            const bool fetches = base::is_fetching(topic.state) && !has_failed(p);
            ++out.read_only;
            out.failed += has_failed(p) ? 1 : 0;
            out.behind += fetches && is_caught_up(p) ? 0 : 1;
            ms_known = ms_known && fetches && lag_ms(p);
            records_known = records_known && fetches && lag_records(p);
            max_ms = std::max(max_ms, lag_ms(p).value_or(0));
            records += lag_records(p).value_or(0);
            out.bytes += std::max<int64_t>(p.progress.bytes, 0);
            out.bytes_per_second += std::max<int64_t>(p.progress.bytes_per_second, 0);
            if (fetches && out.error.empty()) out.error = p.progress.error;
        }
    }
    if (out.read_only > 0 && ms_known) out.lag_ms = max_ms;
    if (out.read_only > 0 && records_known) out.lag_records = records;
    return out;
}

/// The sync that finds the source's topics; null if the supervisor has not reported it.
inline const SyncProgress* topic_sync(const DescribedLink& link) {
    const auto found = std::ranges::find(link.sync, "topics", &SyncProgress::part);
    return found == link.sync.end() ? nullptr : &*found;
}

/// Until then, a link without topics may just not have found them.
inline bool has_listed_topics(const DescribedLink& link) {
    const SyncProgress* sync = topic_sync(link);
    return sync != nullptr && sync->age_ms >= 0;
}

/// The sync that fails while a selected topic of the source has no copy.
inline constexpr char new_topics_sync[] = "new_topics";

/// Names those topics and the causes, as of the last contact with the source; empty: none.
inline std::string missing_topics(const DescribedLink& link) {
    const auto found = std::ranges::find(link.sync, new_topics_sync, &SyncProgress::part);
    return found == link.sync.end() ? "" : found->error;
}

/// A phrase for the whole link: "finished", "promoting", "paused", "failed" if a partition has,
/// "retrying", "starting", "incomplete" if a topic has no copy, "catching up" or "caught up".
inline std::string link_condition(const DescribedLink& link, const CopyTotals& totals) {
    if (link.state != base::LinkState::active) return std::string(base::name(link.state));
    if (totals.failed > 0) return "failed";
    const SyncProgress* sync = topic_sync(link);
    const bool cannot_list = sync != nullptr && sync->age_ms < 0 && !sync->error.empty();
    if (cannot_list || !totals.error.empty()) return "retrying";
    if (!has_listed_topics(link)) return "starting";
    if (!missing_topics(link).empty()) return "incomplete";
    return totals.behind > 0 ? "catching up" : "caught up";
}

/// The value that is set; empty for a secret, too.
inline std::string link_option(const DescribedLink& link, const std::string& name) {
    const auto found = std::ranges::find(link.options, name, &ConfigValue::name);
    return found == link.options.end() ? "" : found->value.value_or("");
}

}  // namespace kafka
