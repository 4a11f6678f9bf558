#include "controller/decisions/link_progress.h"

#include <set>

#include "common/config/link_options.h"
#include "controller/decisions/links.h"

namespace controller {

void LinkProgress::report(const metadata::Image& image, const kafka::ReportCopiesRequest& request,
                          base::InstantMs now) {
    prune(image, now);
    for (const auto& row : request.progress) {
        const base::TopicPartition id{row.topic_id, row.partition_index};
        const metadata::Partition* p = image.partition(id);
        if (p != nullptr && p->leader.value == request.broker_id &&
            p->leader_epoch == row.leader_epoch)
            partitions_[id] = {now, row.leader_epoch, row.progress};
    }
}

void LinkProgress::report(const metadata::Image& image, const kafka::SyncLinkRequest& request,
                          base::InstantMs now) {
    constexpr size_t max_parts = 32;
    prune(image, now);
    const auto link = image.link(request.name);
    if (!link || link->id != request.link_id) return;
    auto& parts = syncs_[link->id];
    for (kafka::SyncProgress progress : request.progress) {
        const auto last = parts.find(progress.part);
        if (last == parts.end() && parts.size() >= max_parts) continue;
        // A new supervisor does not know when its predecessor succeeded.
        if (last != parts.end() && progress.age_ms < 0 && last->second.progress.age_ms >= 0) {
            progress.age_ms = last->second.progress.age_ms + now - last->second.received_at;
            progress.count = last->second.progress.count;
        }
        parts[progress.part] = {now, progress};
    }
}

void LinkProgress::prune(const metadata::Image& image, base::InstantMs now) {
    if (now - pruned_at_ < max_report_age_ms) return;
    pruned_at_ = now;
    std::erase_if(partitions_,
                  [&](const auto& p) { return now - p.second.received_at > max_report_age_ms; });
    std::set<base::Uuid> ids;
    for (const auto& [name, link] : image.links()) ids.insert(link->id);
    std::erase_if(syncs_, [&](const auto& sync) { return !ids.contains(sync.first); });
}

kafka::DescribeLinksResponse LinkProgress::describe(const metadata::Image& image,
                                                    const kafka::DescribeLinksRequest& request,
                                                    base::InstantMs now) const {
    if (request.name && !image.link(*request.name))
        return {.error_code = kafka::ErrorCode::resource_not_found,
                .error_message = no_such_link(*request.name).message};
    kafka::DescribeLinksResponse out;
    for (const auto& [name, link] : image.links())
        if (!request.name || name == *request.name)
            out.links.push_back(describe_link(image, *link, now));
    return out;
}

kafka::DescribeLinksResponse::Link LinkProgress::describe_link(const metadata::Image& image,
                                                               const metadata::Link& link,
                                                               base::InstantMs now) const {
    kafka::DescribeLinksResponse::Link out{
        .name = link.name,
        .source_cluster_id = link.source_cluster_id,
        .state = link.state,
        .since_ms = link.since_ms,
        .drain_error = link.drain.error,
        .supervisor = metadata::supervisor_of(image, link).value};
    out.deleted_topics.assign(link.deleted_topics.begin(), link.deleted_topics.end());
    for (const auto& [name, value] : link.options) {
        out.options.push_back(
            {name, config::is_link_secret(name) ? std::nullopt : std::optional(value)});
        if (config::is_encrypted_secret(name, value)) out.encrypted_options.push_back(name);
    }
    if (const auto parts = syncs_.find(link.id); parts != syncs_.end())
        for (const auto& [part, report] : parts->second) {
            auto& progress = out.sync.emplace_back(report.progress);
            if (progress.age_ms >= 0) progress.age_ms += now - report.received_at;
        }
    for (const auto& topic : metadata::topics_of(image, link)) {
        out.topics.push_back({.name = topic->name,
                              .topic_id = topic->id,
                              .source_topic_id = topic->copy->source_topic_id,
                              .state = topic->copy->state,
                              .state_epoch = topic->copy->epoch,
                              .since_ms = topic->copy->since_ms,
                              .drain_error = topic->copy->drain.error});
        for (const auto& p : topic->partitions)
            out.topics.back().partitions.push_back(describe_partition(*topic, *p, now));
    }
    return out;
}

kafka::DescribeLinksResponse::Partition LinkProgress::describe_partition(
    const metadata::Topic& topic, const metadata::Partition& p, base::InstantMs now) const {
    const auto& copied = metadata::copied_partition(topic, p.index);
    kafka::DescribeLinksResponse::Partition out{.index = p.index,
                                                .leader = p.leader.value,
                                                .failure = copied.failure.reason,
                                                .failure_offset = copied.failure.offset,
                                                .failure_message = copied.failure.message,
                                                .copied_end = copied.copied_end,
                                                .source_end = copied.source_end,
                                                .reversal_offset = copied.reversal_offset};
    for (const auto& t : copied.aborted) out.aborted.push_back({t.producer_id, t.first_offset});
    const auto found = partitions_.find({topic.id, p.index});
    if (found == partitions_.end()) return out;
    const PartitionReport& report = found->second;
    if (report.leader_epoch != p.leader_epoch || now - report.received_at > max_report_age_ms)
        return out;
    out.report_age_ms = now - report.received_at;
    out.progress = report.progress;
    return out;
}

}  // namespace controller
