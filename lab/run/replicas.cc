#include "lab/run/replicas.h"

#include "base/uuid.h"
#include "cli/cluster/offsets.h"
#include "io/posix_disk.h"
#include "lab/checker/history_files.h"
#include "lab/checker/replica_hash.h"

namespace lab {
namespace {

/// "QyfQS8dCQ-uDpQ2wFrXMvg.3": the directory of a partition.
bool is_of_a_partition(const std::string& name) {
    const size_t dot = name.find('.');
    return dot != std::string::npos && base::Uuid::parse(name.substr(0, dot)) &&
           dot + 1 < name.size() &&
           name.find_first_not_of("0123456789", dot + 1) == std::string::npos;
}

std::optional<base::Offset> limit_of(const HashLimits& limits, const std::string& name) {
    const auto found = limits.find(name);
    if (found == limits.end()) return std::nullopt;
    return found->second;
}

}  // namespace

base::Result<HashLimits> internal_topic_limits(const cli::Common& cluster) {
    ASSIGN_OR_RETURN(auto client, cli::KafkaClient::connect(cluster));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    HashLimits out;
    for (const cli::Topic& topic : metadata.topics) {
        if (!topic.is_internal) continue;
        ASSIGN_OR_RETURN(const auto partitions, cli::select_partitions({topic}));
        ASSIGN_OR_RETURN(const auto listing,
                         cli::list_available_offsets(client, {.partitions = partitions}));
        for (const auto& [partition, offsets] : listing.resolved)
            out[topic.topic_id.to_string() + "." + std::to_string(partition.second)] =
                offsets.high_watermark;
    }
    return out;
}

base::Result<HashCounts> hash_replicas(const std::string& directory, uint32_t node,
                                       uint64_t run_number, const std::string& history,
                                       const HashOptions& options) {
    const auto disk = io::posix_disk();
    ASSIGN_OR_RETURN(const auto lock, disk->lock(directory));
    ASSIGN_OR_RETURN(const auto names, disk->list(directory));
    ASSIGN_OR_RETURN(const auto out, HistoryFile::create(history, run_number));
    const std::string prefix = directory + "/";
    HashCounts counts;
    for (const std::string& name : names) {
        if (!is_of_a_partition(name)) continue;
        Event named{.op = Op::name_partition, .partition = counts.partitions++, .name = name};
        for (const base::Uuid& topic : options.pruned_topics)
            if (name.starts_with(topic.to_string())) named.flags = flag::pruned;
        out->add(named);
        const auto block = [&](base::Offset begin, uint64_t hash) {
            out->add({.op = Op::replica_hash,
                      .process = node,
                      .partition = named.partition,
                      .offset = begin,
                      .hash = hash});
        };
        ASSIGN_OR_RETURN(const ReplicaSummary found,
                         hash_replica(*disk, prefix + name, options.block_offsets, block,
                                      limit_of(options.limits, name)));
        counts.skipped_offsets += found.skipped_offsets;
        out->add({.op = Op::replica,
                  .process = node,
                  .partition = named.partition,
                  .offset = found.start,
                  .until = found.end});
        if (!found.compacted) continue;
        named.flags = flag::compacted;
        out->add(named);
    }
    RETURN_IF_ERROR(out->flush());
    return counts;
}

}  // namespace lab
