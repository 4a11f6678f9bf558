#include "services/backup/retention.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/check.h"
#include "services/backup/catalog.h"
#include "storage/tiering/names.h"

namespace backup {

namespace {

base::Status add_names(Objects& objects, const Manifest& manifest, std::set<std::string>& names) {
    names.insert(manifest.metadata().name());
    for (const auto& topic : manifest.topics()) {
        if (!names.insert(topic.index().name()).second) continue;
        ASSIGN_OR_RETURN(const TopicIndex index, read_index(objects, topic));
        for (const Partition& partition : index.partitions())
            for (const Chunk& chunk : partition.chunks()) names.insert(chunk.object().name());
    }
    return base::ok();
}

struct Retained {
    std::vector<int64_t> expired;
    /// The newest, the oldest, and those whose parent is not the one before. Any other has only its
    /// own objects and its parent's.
    std::vector<Manifest> roots;
    int64_t oldest_id = -1;  // of the backups that stay and are readable, as it is listed
    base::Status unreadable;
};

/// Reads the manifests from the newest back to the first that is old enough.
base::Result<Retained> find_retained(Objects& objects, int64_t retention_ms,
                                     base::TimestampMs now) {
    Retained out;
    ASSIGN_OR_RETURN(out.expired, list_backups(objects));
    std::optional<Manifest> later;
    for (bool is_old = false; !is_old && !out.expired.empty(); out.expired.pop_back()) {
        auto manifest = read_manifest(objects, out.expired.back());
        if (!manifest.ok()) {
            if (!is_unreadable(manifest.status())) return manifest.status();
            out.unreadable.Update(manifest.status());
            continue;
        }
        is_old = retention_ms >= 0 && now - manifest->time_ms() >= retention_ms;
        out.oldest_id = out.expired.back();
        if (!later) out.roots.push_back(*manifest);
        else if (later->parent_nonce() != manifest->nonce()) out.roots.push_back(*later);
        later = *std::move(manifest);
    }
    if (later) out.roots.push_back(*later);
    return out;
}

}  // namespace

base::Result<size_t> apply_retention(Objects& objects, int64_t retention_ms,
                                     base::TimestampMs now) {
    ASSIGN_OR_RETURN(const Retained retained, find_retained(objects, retention_ms, now));
    CHECK(retention_ms >= 0 || retained.expired.empty()) << "backups expire without a retention";
    for (const int64_t id : retained.expired) {
        // A backup expires only if a newer one stays whose manifest is readable.
        CHECK(!retained.roots.empty() && id < retained.oldest_id)
            << "backup " << id << " expires, but the oldest that stays is " << retained.oldest_id;
        RETURN_IF_ERROR(objects.remove(manifest_key(id)));
    }
    RETURN_IF_ERROR(retained.unreadable);
    if (retained.roots.empty()) return 0;
    std::set<std::string> used;
    for (const Manifest& root : retained.roots) RETURN_IF_ERROR(add_names(objects, root, used));
    const int64_t newest = retained.roots.front().id(), oldest = retained.roots.back().id();
    ASSIGN_OR_RETURN(const auto keys, objects.list(data_folder));
    for (const std::string& key : keys) {
        const std::string name = key.substr(data_folder.size());
        const auto id = tiering::version_in(name);
        if (id && (*id <= oldest || *id == newest) && !used.contains(name))
            RETURN_IF_ERROR(objects.remove(key));
    }
    return retained.expired.size();
}

}  // namespace backup
