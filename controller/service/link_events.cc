#include "controller/service/link_events.h"

#include "common/metadata/link.h"
#include "spdlog/fmt/fmt.h"

namespace controller {

namespace {

void add_link_change(const metadata::Link* old, const metadata::Link& now,
                     const std::string& suffix, Events& out) {
    if (old == nullptr) {
        out.push_back({Event::info, fmt::format("link {} created, source cluster {}{}", now.name,
                                                now.source_cluster_id, suffix)});
        return;
    }
    if (old->options != now.options)
        out.push_back({Event::info, fmt::format("link {} has new options{}", now.name, suffix)});
    if (old->state != now.state)
        out.push_back(
            {Event::info, fmt::format("link {} is {}{}", now.name, base::name(now.state), suffix)});
}

void add_copy_change(const metadata::Copy* old, const metadata::Topic& topic,
                     const std::string& suffix, Events& out) {
    const metadata::Copy& now = *topic.copy;
    if (old != nullptr && old->state == now.state) return;
    if (old != nullptr && old->state == base::CopyState::draining && !now.drain.error.empty())
        out.push_back({Event::warning, fmt::format("[{}] promotion by link {} abandoned: {}",
                                                   topic.name, now.link, now.drain.error)});
    else
        out.push_back({Event::info, fmt::format("[{}] copy of link {} is {}{}", topic.name,
                                                now.link, base::name(now.state), suffix)});
}

void add_copied_partition_change(const metadata::CopiedPartition& old, const metadata::Topic& topic,
                                 base::PartitionIndex index, Events& out) {
    const auto& now = metadata::copied_partition(topic, index);
    if (now.failed() && !old.failed())
        out.push_back(
            {Event::warning,
             fmt::format("[{}-{}] link {} stopped copying, {}: {}", topic.name, index,
                         topic.copy->link, base::name(now.failure.reason), now.failure.message)});
    if (now.copied_end < 0 || old.copied_end >= 0) return;
    if (now.source_end > now.copied_end)
        out.push_back(
            {Event::warning, fmt::format("[{}-{}] cut over at offset {}, the source had reached {}",
                                         topic.name, index, now.copied_end, now.source_end)});
    for (const auto& t : now.aborted)
        out.push_back({Event::warning,
                       fmt::format("[{}-{}] cut-over aborted the transaction of producer {} from "
                                   "offset {}, which the source may have committed",
                                   topic.name, index, t.producer_id, t.first_offset)});
}

}  // namespace

void add_link_events(const metadata::Delta& delta, const metadata::Image& after,
                     const std::string& cause, Events& out) {
    const metadata::Image& before = *delta.base();
    const std::string suffix = cause.empty() ? "" : ": " + cause;
    for (const auto& [name, link] : after.links())
        if (const auto old = before.link(name); old != link)
            add_link_change(old.get(), *link, suffix, out);
    for (const auto& [name, link] : before.links())
        if (!after.link(name))
            out.push_back({Event::info, fmt::format("link {} deleted{}", name, suffix)});
    for (const auto& [id, change] : delta.topics()) {
        const auto now = after.topic(id);
        if (!now || !now->copy) continue;
        const auto old = before.topic(id);
        add_copy_change(old ? old->copy.get() : nullptr, *now, suffix, out);
        if (!old) continue;
        for (const auto index : change.partitions)
            add_copied_partition_change(metadata::copied_partition(*old, index), *now, index, out);
    }
}

}  // namespace controller
