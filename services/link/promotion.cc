#include "services/link/promotion.h"

#include <algorithm>
#include <utility>

namespace links {

namespace {

using SyncStep = kafka::SyncLinkRequest::Step;

kafka::SyncLinkRequest transitions_of(const Promotion& promotion, SyncStep step,
                                      const std::string& message) {
    kafka::SyncLinkRequest request;
    for (const auto& topic : promotion.topics)
        request.transitions.push_back({.topic_id = topic->id,
                                       .state_epoch = topic->copy->epoch,
                                       .step = step,
                                       .partitions = static_cast<int32_t>(topic->partitions.size()),
                                       .message = message});
    return request;
}

void add_group_obstacles(const std::string& topic, const SyncedPositions& positions,
                         base::InstantMs quiet_since, Notes& out) {
    if (const auto found = positions.unsettled.find(topic); found != positions.unsettled.end())
        out.add(found->second);
    const auto change = positions.last_changes.find(topic);
    if (change != positions.last_changes.end() && change->second.at > quiet_since)
        out.add("groups that still read at the source", change->second.group);
}

}  // namespace

std::vector<Promotion> promotions_of(const metadata::Image& image, const metadata::Link& link) {
    std::vector<Promotion> out;
    const bool whole_link = link.state == base::LinkState::promoting;
    if (whole_link) out.push_back({true, link.since_ms, link.drain.timeout_ms, {}});
    for (auto& topic : metadata::topics_of(image, link)) {
        const metadata::Copy& copy = *topic->copy;
        if (whole_link ? base::is_cut_over(copy.state) : copy.state != base::CopyState::draining)
            continue;
        auto found =
            whole_link ? out.begin() : std::ranges::find(out, copy.since_ms, &Promotion::since_ms);
        if (found == out.end())
            found = out.insert(found, {false, copy.since_ms, copy.drain.timeout_ms, {}});
        found->topics.push_back(std::move(topic));
    }
    return out;
}

int64_t remaining_ms(const Promotion& promotion, base::TimestampMs now) {
    constexpr int64_t min_ms = 5000;
    const int64_t timeout = promotion.timeout_ms;
    return std::clamp(promotion.since_ms + timeout - now, std::min(min_ms, timeout), timeout);
}

Notes failed_partitions(const Promotion& promotion) {
    Notes out;
    for (const auto& topic : promotion.topics)
        for (const auto& partition : topic->partitions)
            if (metadata::copied_partition(*topic, partition->index).failed())
                out.add("copying has failed", NamedPartition{topic->name, partition->index}.text());
    return out;
}

kafka::SyncLinkRequest completion_of(const Promotion& promotion) {
    auto request = transitions_of(promotion, SyncStep::drained, {});
    if (promotion.whole_link) request.promotion = kafka::SyncLinkRequest::Promotion::finished;
    return request;
}

kafka::SyncLinkRequest abandonment_of(const Promotion& promotion, const std::string& reason) {
    if (!promotion.whole_link) return transitions_of(promotion, SyncStep::drain_failed, reason);
    return {.promotion = kafka::SyncLinkRequest::Promotion::failed, .promotion_error = reason};
}

void DrainWatch::observe(const std::map<NamedPartition, SourceEnd>& ends, base::InstantMs started,
                         base::InstantMs finished) {
    const auto before = std::exchange(partitions_, {});
    observed_at_ = started;
    for (const auto& [partition, end] : ends) {
        Watched watched{.end = end, .unchanged_since = finished};
        const auto found = before.find(partition);
        if (found != before.end() && found->second.end.error.empty() && end.error.empty()) {
            if (found->second.end.high_watermark != end.high_watermark) {
                watched.has_moved = true;
            } else {
                watched.unchanged_since = found->second.unchanged_since;
                watched.has_moved = found->second.has_moved;
            }
        }
        partitions_.emplace(partition, std::move(watched));
    }
}

const char* DrainWatch::obstacle(const Watched& watched, base::Offset copied_end,
                                 int64_t quiet_ms) const {
    const SourceEnd& end = watched.end;
    // With quiet_ms 0 a single observation suffices, although it began before it finished.
    const bool quiet = std::max<int64_t>(observed_at_ - watched.unchanged_since, 0) >= quiet_ms;
    if (!quiet && watched.has_moved) return "still written at the source";
    if (end.last_stable < end.high_watermark) return "a transaction is open at the source";
    if (copied_end < 0) return "the end of the copy is unknown";
    if (copied_end < end.high_watermark) return "not yet copied to the end";
    if (copied_end > end.high_watermark) return "shorter at the source than here";
    return quiet ? nullptr : "waiting to see the source stand still";
}

Notes DrainWatch::obstacles(const Promotion& promotion, const SyncedPositions& positions,
                            int64_t quiet_ms) const {
    Notes out;
    for (const auto& topic : promotion.topics) {
        if (topic->copy->state != base::CopyState::draining) {
            out.add("not being promoted", topic->name);
            continue;
        }
        for (const auto& row : topic->partitions) {
            const NamedPartition partition{topic->name, row->index};
            const auto watched = partitions_.find(partition);
            const auto copy = positions.copies.find(partition);
            const base::Offset copied_end = copy == positions.copies.end() ? -1 : copy->second.end;
            if (watched == partitions_.end())
                out.add("the source has not reported its end", partition.text());
            else if (!watched->second.end.error.empty())
                out.add(watched->second.end.error, partition.text());
            else if (const char* reason = obstacle(watched->second, copied_end, quiet_ms))
                out.add(reason, partition.text());
        }
    }
    for (const auto& topic : promotion.topics)
        add_group_obstacles(topic->name, positions, observed_at_ - quiet_ms, out);
    out.add(positions.errors);
    return out;
}

}  // namespace links
