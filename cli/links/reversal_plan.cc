#include "cli/links/reversal_plan.h"

#include <algorithm>
#include <map>

#include "cli/terminal/output.h"
#include "common/kafka/messages/describe_log_dirs.h"
#include "common/metadata/link.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

/// Whether a replica may drop its whole log, and copy it again.
bool may_be_emptied(const ReversedPartition& p) {
    return std::ranges::any_of(p.replicas, &kafka::ReplicaReversal::compacted);
}

/// Why the partition would lose its history, and how to keep it; null if it stays.
const char* history_threat(const ReversedPartition& p, std::optional<bool> follows_start) {
    if (may_be_emptied(p))
        return "a compacted log is copied again. To keep them, use --exclude-topic";
    if (follows_start.value_or(p.replicas.empty()))
        return "the copy would follow the source's start. To keep them, use --set "
               "follow.log.start=false";
    return nullptr;
}

void plan_history(const ReversedPartition& p, FollowStart follow, ReversalPlan& plan) {
    if (p.history() == 0 || metadata::is_repartition_topic(p.name.first)) return;
    // Without the drill, the link would have treated these records in the same way.
    if (p.undoes_cut_over && !may_be_emptied(p)) return;
    const char* const threat = history_threat(p, follow.value);
    if (threat == nullptr) plan.kept_history += p.history();
    else if (follow.by_this_command && follow.value == true) plan.deleted_history += p.history();
    else
        plan.blockers.push_back(fmt::format(
            "{}: only this cluster has offsets {} to {}, and {}; to delete them, --set "
            "follow.log.start=true",
            partition_text(p.name), p.here.start, p.here.start + p.history() - 1, threat));
}

}  // namespace

int64_t ReversedPartition::lost() const {
    return std::max<int64_t>(here.end - std::max(cut, here.start), 0);
}

int64_t ReversedPartition::history() const {
    return std::max<int64_t>(std::min({cut, source.start, here.end}) - here.start, 0);
}

int64_t ReversedPartition::missing() const {
    // A log that starts after the cut is emptied, and copied again.
    return here.start > cut ? 0 : std::max<int64_t>(here.start - source.start, 0);
}

ReversedPartitions reversed_partitions(const Reversals& reversals, const OffsetListing& here,
                                       const OffsetListing& source) {
    ReversedPartitions out;
    for (const auto& reversal : reversals)
        for (base::PartitionIndex index = 0; index < std::ssize(reversal.copied_ends); ++index) {
            const TopicPartition name{reversal.name, index};
            if (!here.resolved.contains(name) || !source.resolved.contains(name)) continue;
            const auto cut = std::max<int64_t>(reversal.copied_ends[static_cast<size_t>(index)], 0);
            base::Offset from = cut;
            for (const auto& torn : reversal.torn)
                if (torn.partition_index == index) from = std::min(from, torn.first_offset);
            out.push_back({name,
                           {reversal.topic_id, index, from},
                           cut,
                           here.resolved.at(name).range,
                           source.resolved.at(name).range,
                           reversal.undoes_cut_over});
        }
    return out;
}

void add_divergences(const std::vector<DescribedLink>& links, ReversedPartitions& partitions) {
    std::map<base::TopicPartition, base::Offset> offsets;  // under the topic's ids in both clusters
    for (const DescribedLink& link : links)
        for (const DescribedCopy& topic : link.topics)
            for (const DescribedCopyPartition& p : topic.partitions)
                if (p.failure == base::CopyFailure::diverged)
                    for (const base::TopicId& id : {topic.topic_id, topic.source_topic_id})
                        offsets[{id, p.index}] = std::max<int64_t>(p.failure_offset, 0);
    for (ReversedPartition& p : partitions)
        if (const auto found = offsets.find({p.query.topic_id, p.query.partition_index});
            found != offsets.end())
            p.diverged_at = found->second;
}

base::Result<std::vector<ReversalLogDir>> describe_replicas(KafkaClient& client,
                                                            ReversedPartitions& partitions) {
    kafka::DescribeLogDirsRequest request;
    for (const ReversedPartition& p : partitions) request.reversal.push_back(p.query);
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>()));
    std::vector<ReversalLogDir> dirs;
    for (const auto& broker : metadata.brokers) {
        // A broker with a hung disk may never respond.
        const Deadline soon = client.deadline_within(std::chrono::seconds(5));
        const auto connection = client.broker(broker.node_id, soon);
        if (!connection.ok()) continue;
        const auto response = (*connection)->call<kafka::DescribeLogDirsResponse>(request, soon);
        if (!response.ok()) continue;
        RETURN_IF_ERROR(check_access(response->error_code, "can't describe the log directories",
                                     "DESCRIBE on this CLUSTER"));
        for (const auto& dir : response->results)
            if (dir.reversal.free_bytes >= 0)
                dirs.push_back({broker.node_id, dir.log_dir, dir.reversal});
    }
    std::map<base::TopicPartition, std::vector<kafka::ReplicaReversal>> replicas;
    for (const ReversalLogDir& dir : dirs)
        for (const auto& replica : dir.status.replicas)
            replicas[{replica.topic_id, replica.partition_index}].push_back(replica);
    for (ReversedPartition& p : partitions)
        p.replicas = replicas[{p.query.topic_id, p.query.partition_index}];
    return dirs;
}

ReversalPlan plan_reversal(const ReversedPartitions& partitions,
                           const std::vector<ReversalLogDir>& dirs, FollowStart follow) {
    ReversalPlan plan;
    for (const ReversalLogDir& dir : dirs) {
        int64_t bytes = 0;
        for (const auto& replica : dir.status.replicas) bytes += replica.bytes;
        if (bytes > dir.status.free_bytes)
            plan.blockers.push_back(fmt::format(
                "broker {} must set aside {} in {}, and has room for {}. Raise "
                "log.set.aside.bytes, delete older set-aside records, or free the disk",
                dir.broker, bytes_text(bytes), dir.path, bytes_text(dir.status.free_bytes)));
    }
    for (const ReversedPartition& p : partitions) {
        plan.lost += p.lost();
        plan_history(p, follow, plan);
        // Any other log keeps these records, and stops as diverged again.
        if (p.diverged_at >= 0 && p.diverged_at < p.here.end && may_be_emptied(p))
            plan.blockers.push_back(
                fmt::format("{}: the clusters diverged at offset {}, before the cut-over, and a "
                            "compacted log is copied again without setting those records aside. "
                            "Use --exclude-topic, or delete the topic here",
                            partition_text(p.name), p.diverged_at));
        if (p.source.end < p.cut)
            plan.blockers.push_back(
                fmt::format("{}: the source has lost records: it ends at offset {}, before the "
                            "cut-over at {}. Use --exclude-topic",
                            partition_text(p.name), p.source.end, p.cut));
    }
    return plan;
}

}  // namespace cli
