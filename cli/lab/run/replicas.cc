#include "cli/lab/run/replicas.h"

#include "cli/cluster/offsets.h"
#include "cli/lab/checker/history_files.h"
#include "cli/lab/checker/replica_hash.h"
#include "common/io/posix_disk.h"
#include "common/metadata/internal_topics.h"
#include "replication/partitions.h"

namespace lab {
namespace {

using replication::Partitions;

std::optional<base::Offset> limit_of(const HashLimits& limits, const std::string& name) {
    const auto found = limits.find(name);
    if (found == limits.end()) return std::nullopt;
    return found->second;
}

}  // namespace

base::Status add_internal_topics(const cli::Common& cluster, HashOptions& options) {
    ASSIGN_OR_RETURN(auto client, cli::KafkaClient::connect(cluster));
    ASSIGN_OR_RETURN(const auto metadata,
                     client.retry([&] { return client.metadata(std::nullopt); }));
    for (const cli::Topic& topic : metadata.topics)
        if (topic.name == ::metadata::share_state_topic)
            options.pruned_topics.push_back(topic.topic_id);
    for (const cli::Topic& topic : metadata.topics) {
        if (!topic.is_internal) continue;
        ASSIGN_OR_RETURN(const auto partitions, cli::select_partitions({topic}));
        ASSIGN_OR_RETURN(const auto listing,
                         cli::list_available_offsets(client, {.partitions = partitions}));
        for (const auto& [partition, offsets] : listing.resolved)
            options.limits[Partitions::directory_name({topic.topic_id, partition.second})] =
                offsets.high_watermark;
    }
    return base::ok();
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
        if (!Partitions::parse_directory_name(name)) continue;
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
