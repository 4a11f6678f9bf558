#include "controller/quorum/known_topics.h"

#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "controller/quorum/log_scan.h"

namespace quorum {

base::Result<absl::flat_hash_set<base::TopicId>> known_topics(const LogStore::Opened& opened) {
    absl::flat_hash_set<base::TopicId> out;
    for (const auto& [name, topic] : opened.image->topics()) out.insert(topic->id);
    for (const auto& [id, deleted] : opened.image->deleted_topics()) out.insert(id);
    const auto collect = [&](const raft::Entry& one) -> base::Status {
        metadata::v1::Entry entry;
        if (one.kind != raft::EntryKind::data || !entry.ParseFromString(one.data))
            return base::ok();
        for (const auto& record : entry.records()) {
            RETURN_IF_ERROR(metadata::check_supported(record));
            if (record.has_topic()) out.insert(metadata::uuid(record.topic().id()));
        }
        return base::ok();
    };
    RETURN_IF_ERROR(for_each_entry(opened, collect));
    return out;
}

}  // namespace quorum
