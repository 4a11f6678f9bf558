#include "services/backup/verify.h"

#include <utility>

#include "fmt/core.h"
#include "services/backup/parallel.h"

namespace backup {

namespace {

struct ChunkCheck {
    std::string subject;
    Chunk chunk;
    base::Status status = {};
};

base::Status count_object(const base::Status& status, const std::string& subject,
                          Verification& out) {
    ++out.objects;
    if (!is_unreadable(status)) return status;
    out.problems.push_back(subject + ": " + base::message(status));
    return base::ok();
}

void add_checks(const Manifest::Topic& topic, const TopicIndex& index,
                std::vector<ChunkCheck>& checks) {
    for (int p = 0; p < index.partitions_size(); ++p)
        for (const Chunk& chunk : index.partitions(p).chunks())
            checks.push_back({fmt::format("{}-{}, offsets {} to {}", topic.name(), p, chunk.first(),
                                          chunk.end() - 1),
                              chunk});
}

}  // namespace

base::Result<Verification> verify(Objects& objects, const Manifest& manifest, size_t threads,
                                  const OnBytes& on_bytes) {
    Verification out{.objects = 1, .problems = {}};
    RETURN_IF_ERROR(count_object(read_image(objects, manifest).status(), "the metadata", out));
    std::vector<ChunkCheck> checks;
    for (const auto& topic : manifest.topics()) {
        const auto index = read_index(objects, topic);
        RETURN_IF_ERROR(count_object(index.status(), "all of " + topic.name(), out));
        if (index.ok()) add_checks(topic, *index, checks);
    }
    RETURN_IF_ERROR(for_each_parallel(checks.size(), threads, [&](size_t i) {
        ChunkCheck& check = checks[i];
        check.status = read_chunk(objects, check.chunk).status();
        on_bytes(check.chunk.object().size());
        return is_unreadable(check.status) ? base::ok() : check.status;
    }));
    for (const ChunkCheck& check : checks) {
        RETURN_IF_ERROR(count_object(check.status, check.subject, out));
        out.bytes += check.chunk.object().size();
    }
    return out;
}

}  // namespace backup
