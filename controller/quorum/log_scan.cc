#include "controller/quorum/log_scan.h"

#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "controller/quorum/sealed.h"

namespace quorum {

base::Status for_each_entry(const LogStore::Opened& opened,
                            const std::function<base::Status(const raft::Entry&)>& visit) {
    constexpr size_t max_bytes = 1 << 20;
    const raft::Index end = opened.stored.last + 1;
    for (raft::Index at = opened.stored.snapshot.position.index + 1; at < end;) {
        ASSIGN_OR_RETURN(const auto entries, opened.log->entries(at, end, max_bytes));
        at += static_cast<raft::Index>(entries.size());
        for (const auto& entry : entries) RETURN_IF_ERROR(visit(entry));
    }
    return base::ok();
}

base::Result<raft::SnapshotInfo> log_end(const LogStore::Opened& opened) {
    raft::SnapshotInfo end = opened.stored.snapshot;
    const auto advance = [&](const raft::Entry& entry) -> base::Status {
        end.position = {end.position.index + 1, entry.term};
        if (entry.kind != raft::EntryKind::configuration) return base::ok();
        auto configuration = raft::Configuration::decode(entry.data);
        if (!configuration) return damaged("a configuration can't be read");
        end.configuration = *std::move(configuration);
        return base::ok();
    };
    RETURN_IF_ERROR(for_each_entry(opened, advance));
    return end;
}

base::Result<metadata::ImagePtr> image_at_end(const LogStore::Opened& opened) {
    metadata::Delta delta(opened.image);
    metadata::LogPosition at = opened.image->position();
    const auto replay = [&](const raft::Entry& entry) -> base::Status {
        at = {at.index + 1, entry.term};
        if (entry.kind != raft::EntryKind::data) return base::ok();
        metadata::v1::Entry parsed;
        if (!parsed.ParseFromString(entry.data))
            return damaged("entry " + std::to_string(at.index) + " can't be read");
        for (const auto& record : parsed.records()) RETURN_IF_ERROR(delta.replay(record));
        return base::ok();
    };
    RETURN_IF_ERROR(for_each_entry(opened, replay));
    return delta.apply(at);
}

}  // namespace quorum
