#include "cli/links/link_reversal.h"

#include <algorithm>

#include "common/base/contains.h"

namespace cli {
namespace {

/// Why the source's topic can't be copied again from the cut-over on; null if it can.
const char* undo_obstacle(const DescribedCopy& topic, const std::string& our_cluster,
                          const kafka::MetadataResponse& source,
                          const std::vector<DescribedLink>& source_links) {
    const auto origin = std::ranges::find_if(
        source.topics, [&](const Topic& row) { return row.name == topic.name; });
    if (origin == source.topics.end() ||
        (!topic.source_topic_id.is_zero() && origin->topic_id != topic.source_topic_id))
        return "the source no longer has the topic that was copied";
    if (origin->partitions.size() < topic.partitions.size())
        return "it has more partitions than the source's";
    for (const DescribedLink& link : source_links)
        for (const DescribedCopy& theirs : link.topics)
            if (link.source_cluster_id == our_cluster && theirs.name == topic.name &&
                theirs.state != base::CopyState::writable)
                return "the source now copies it from this cluster";
    return nullptr;
}

/// Such as a topic whose application has moved here for good, before a drill of the others.
bool was_cut_over_singly(const DescribedLink& link, const DescribedCopy& topic) {
    return link.state == base::LinkState::finished && topic.since_ms < link.since_ms;
}

}  // namespace

base::Result<Reversals> find_reversals(const std::vector<DescribedLink>& links,
                                       const std::string& our_cluster,
                                       const config::NameFilter& topics) {
    Reversals out;
    for (const DescribedLink& link : links)
        for (const DescribedCopy& topic : link.topics) {
            if (link.source_cluster_id != our_cluster || !topics.matches(topic.name) ||
                topic.state != base::CopyState::writable)
                continue;
            auto& reversal = out.emplace_back();
            reversal.name = topic.name;
            reversal.topic_id = topic.source_topic_id;
            reversal.source_topic_id = topic.topic_id;
            for (const DescribedCopyPartition& p : topic.partitions) {
                reversal.copied_ends.push_back(p.copied_end);
                for (const kafka::OpenTransaction& t : p.aborted)
                    reversal.torn.push_back({p.index, t.producer_id, t.first_offset});
            }
        }
    if (!out.empty()) return out;
    return with_exit_code(
        Exit::unmet,
        base::precondition(
            "the source has no matching topic that it copied from this cluster and then made "
            "writable\nWith -b, name the cluster that is to become the copy; with --source, the "
            "one that was promoted or failed over. Its link must still exist. To follow the "
            "source again after a drill, add --undo-failover."));
}

base::Result<Reversals> find_cut_overs(const DescribedLink& link, const std::string& our_cluster,
                                       const kafka::MetadataResponse& source,
                                       const std::vector<DescribedLink>& source_links,
                                       const config::NameFilter& topics) {
    Reversals out;
    for (const DescribedCopy& topic : link.topics) {
        if (topic.state != base::CopyState::writable || !topics.matches(topic.name)) continue;
        const char* why = undo_obstacle(topic, our_cluster, source, source_links);
        if (was_cut_over_singly(link, topic) && !base::contains(topics.include, topic.name))
            why =
                "it was cut over before the rest of the link, and may be in use here. To undo that "
                "too, name it in full with --topic";
        if (why != nullptr)
            return with_exit_code(
                Exit::unmet,
                base::precondition("can't undo the failover of " + topic.name + ": " + why +
                                   "\nTo leave it out: --exclude-topic " + topic.name));
        out.push_back({.name = topic.name,
                       .topic_id = topic.topic_id,
                       .source_topic_id = topic.source_topic_id,
                       .copied_ends = {},
                       .undoes_cut_over = true});
        for (const DescribedCopyPartition& p : topic.partitions)
            out.back().copied_ends.push_back(p.copied_end);
    }
    if (!out.empty()) return out;
    return with_exit_code(
        Exit::unmet,
        base::precondition(
            "link " + link.name +
            " has no matching topic that is writable here\nTo see its topics: moldau link status " +
            link.name));
}

}  // namespace cli
