#include "broker/replicas/deleted_space.h"

#include <filesystem>

#include "metadata/deleted_topic.h"

namespace broker {

namespace {

uint64_t missing_free_bytes(const replication::Partitions& partitions, size_t log_dir,
                            int64_t min_free_percent) {
    std::error_code error;
    const auto space = std::filesystem::space(partitions.log_dirs()[log_dir], error);
    const auto free = partitions.free_bytes(log_dir);
    if (error || !free.ok()) return 0;
    const uint64_t total = space.capacity - space.free + space.available;  // as in df
    const uint64_t wanted =
        partitions.reserve_bytes() + total / 100 * static_cast<uint64_t>(min_free_percent);
    return wanted > *free ? wanted - *free : 0;
}

}  // namespace

std::vector<base::TopicId> topics_to_erase(const metadata::Image& image,
                                           const replication::Partitions& partitions,
                                           int64_t min_free_percent) {
    std::vector<base::TopicId> out;
    if (image.deleted_topics().empty()) return out;
    for (size_t dir = 0; dir < partitions.log_dirs().size(); ++dir) {
        if (partitions.fenced(dir)) continue;
        const uint64_t missing = missing_free_bytes(partitions, dir, min_free_percent);
        if (missing == 0) continue;
        uint64_t freed = 0;
        for (const auto* deleted : metadata::deleted_topics_by_age(image)) {
            const uint64_t before = freed;
            for (const auto& p : deleted->topic->partitions)
                freed += partitions.stored_bytes({deleted->topic->id, p->index}, dir);
            if (freed > before) out.push_back(deleted->topic->id);
            if (freed >= missing) break;
        }
    }
    return out;
}

}  // namespace broker
