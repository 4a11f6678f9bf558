#include "lab/run/replicas.h"

#include "base/uuid.h"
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

}  // namespace

base::Result<uint32_t> hash_replicas(const std::string& directory, uint32_t node,
                                     uint64_t run_number, const std::string& history,
                                     const std::vector<base::Uuid>& pruned_topics,
                                     base::Offset block_offsets) {
    const auto disk = io::posix_disk();
    ASSIGN_OR_RETURN(const auto lock, disk->lock(directory));
    ASSIGN_OR_RETURN(const auto names, disk->list(directory));
    ASSIGN_OR_RETURN(const auto out, HistoryFile::create(history, run_number));
    const std::string prefix = directory + "/";
    uint32_t partitions = 0;
    for (const std::string& name : names) {
        if (!is_of_a_partition(name)) continue;
        Event named{.op = Op::name_partition, .partition = partitions++, .name = name};
        for (const base::Uuid& topic : pruned_topics)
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
                         hash_replica(*disk, prefix + name, block_offsets, block));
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
    return partitions;
}

}  // namespace lab
