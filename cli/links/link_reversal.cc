#include "cli/links/link_reversal.h"

#include <algorithm>

namespace cli {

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
            for (const DescribedCopyPartition& p : topic.partitions)
                reversal.copied_ends.push_back(p.copied_end);
        }
    if (!out.empty()) return out;
    return with_exit_code(
        Exit::unmet,
        base::precondition(
            "the source has no matching topic that it copied from this cluster and then made "
            "writable\nWith -b, name the cluster that is to become the copy; with --source, the "
            "one "
            "that was promoted or failed over. Its link must still exist."));
}

std::vector<ReversalCut> reversal_cuts(const Reversals& reversals, const OffsetListing& here) {
    std::vector<ReversalCut> out;
    for (const auto& reversal : reversals)
        for (auto at = here.resolved.lower_bound({reversal.name, 0});
             at != here.resolved.end() && at->first.first == reversal.name; ++at) {
            const auto index = static_cast<size_t>(at->first.second);
            const base::Offset shared_end =
                index < reversal.copied_ends.size() ? reversal.copied_ends[index] : 0;
            const OffsetRange cut{std::max(shared_end, at->second.range.start),
                                  at->second.range.end};
            if (cut.start < cut.end) out.push_back({at->first, cut});
        }
    return out;
}

}  // namespace cli
