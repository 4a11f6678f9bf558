#include "services/backup/retention.h"

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "services/backup/catalog.h"

namespace backup {

namespace {

using Names = std::set<std::string>;

struct Retained {
    std::vector<int64_t> expired;
    /// Newest first: the newest, the oldest, and those whose parent is not the one before. Any
    /// other has only its own objects and its parent's.
    std::vector<Manifest> roots;
    int64_t oldest_id = -1;  // from which on all backups stay
    int64_t foreign_id = 0;  // of the newest older one that needs another key
};

/// Takes the last complete backup, and those that need another key, out of the expired ones.
base::Status keep_exceptions(Objects& objects, bool has_complete, Retained& out) {
    const std::vector<int64_t> old = std::exchange(out.expired, {});
    for (const int64_t id : std::views::reverse(old)) {
        auto manifest = read_manifest(objects, id);
        if (!manifest.ok() && !is_unreadable(manifest.status())) return manifest.status();
        if (absl::IsFailedPrecondition(manifest.status())) {
            out.foreign_id = std::max(out.foreign_id, id);
        } else if (manifest.ok() && !has_complete && manifest->incomplete_partitions().empty()) {
            out.roots.push_back(*std::move(manifest));
            has_complete = true;
        } else {
            out.expired.push_back(id);
        }
    }
    std::ranges::sort(out.expired);
    return base::ok();
}

/// Reads the manifests from the newest back to the first that is old enough.
base::Result<Retained> find_retained(Objects& objects, int64_t retention_ms,
                                     base::TimestampMs now) {
    Retained out;
    ASSIGN_OR_RETURN(out.expired, list_backups(objects));
    std::optional<Manifest> later;
    bool has_complete = false;
    for (bool is_old = false; !is_old && !out.expired.empty(); out.expired.pop_back()) {
        auto manifest = read_manifest(objects, out.expired.back());
        if (is_unreadable(manifest.status())) continue;
        RETURN_IF_ERROR(manifest.status());
        is_old = retention_ms >= 0 && now - manifest->time_ms() >= retention_ms;
        has_complete = has_complete || manifest->incomplete_partitions().empty();
        out.oldest_id = out.expired.back();
        if (later && (out.roots.empty() || later->parent_nonce() != manifest->nonce()))
            out.roots.push_back(*later);
        later = *std::move(manifest);
    }
    if (later) out.roots.push_back(*later);
    RETURN_IF_ERROR(keep_exceptions(objects, has_complete, out));
    return out;
}

template <class Visit>
base::Status for_each_chunk_name(Objects& objects, const Manifest::Topic& topic, Visit visit) {
    ASSIGN_OR_RETURN(const TopicIndex index, read_index(objects, topic));
    for (const Partition& partition : index.partitions())
        for (const Chunk& chunk : partition.chunks()) visit(chunk.object().name());
    return base::ok();
}

/// Deletes objects that no root has, in batches.
class Collector {
  public:
    Collector(Objects& objects, const Retained& retained) : objects_(objects), retained_(retained) {
        for (const Manifest& root : retained.roots) {
            used_.insert(root.metadata().name());
            for (const auto& topic : root.topics())
                if (used_.insert(topic.index().name()).second) indexes_.emplace(topic.id(), &topic);
        }
    }

    /// The chunks of a topic stay if an index of it can't be read; a later sweep finds them.
    base::Status collect(const Manifest& expired) {
        Names garbage{expired.metadata().name()};
        for (const auto& topic : expired.topics()) {
            if (used_.contains(topic.index().name())) continue;
            Names chunks;
            base::Status status = for_each_chunk_name(
                objects_, topic, [&](const auto& name) { chunks.insert(name); });
            for (auto [at, end] = indexes_.equal_range(topic.id()); at != end; ++at)
                if (status.ok()) status = keep_chunks(*at->second, chunks);
            if (status.ok()) garbage.merge(chunks);
            else if (!is_unreadable(status)) return status;
            garbage.insert(topic.index().name());
            if (garbage.size() >= Objects::Store::max_page_keys)
                RETURN_IF_ERROR(remove(std::exchange(garbage, {})));
        }
        return remove(garbage);
    }

    /// Returns the unused ones among these keys, if no backup can get them any more.
    base::Result<Names> find_garbage(const Objects::Store::Keys& keys) const {
        Names names;
        for (const std::string& key : keys) {
            std::string name = key.substr(data_folder.size());
            const int64_t id = tiering::version_in(name).value_or(0);
            const bool is_final = id <= retained_.oldest_id || id == retained_.roots.front().id();
            if (id > retained_.foreign_id && is_final && !used_.contains(name))
                names.insert(std::move(name));
        }
        for (const auto& [id, topic] : indexes_)
            if (!names.empty()) RETURN_IF_ERROR(keep_chunks(*topic, names));
        return names;
    }

    base::Status remove(const Names& names) {
        Objects::Store::Keys keys;
        for (const std::string& name : names)
            if (!used_.contains(name)) keys.push_back(data_folder + name);
        return objects_.remove(keys);
    }

  private:
    base::Status keep_chunks(const Manifest::Topic& topic, Names& garbage) const {
        return for_each_chunk_name(objects_, topic, [&](const auto& name) { garbage.erase(name); });
    }

    Objects& objects_;
    const Retained& retained_;
    Names used_;                                                  // all but the chunks
    std::multimap<std::string, const Manifest::Topic*> indexes_;  // by topic id
};

}  // namespace

base::Result<size_t> Retention::apply(int64_t retention_ms, base::TimestampMs now) {
    ASSIGN_OR_RETURN(const Retained retained, find_retained(objects_, retention_ms, now));
    CHECK(retention_ms >= 0 || retained.expired.empty()) << "backups expire without a retention";
    if (retained.roots.empty()) return 0;
    // All manifests go first, as the expired backups share objects.
    std::vector<Manifest> expired;
    for (const int64_t id : retained.expired) {
        CHECK(id < retained.oldest_id)
            << "backup " << id << " expires, but the oldest that stays is " << retained.oldest_id;
        auto manifest = read_manifest(objects_, id);
        if (manifest.ok()) expired.push_back(*std::move(manifest));
        else if (!is_lost(manifest.status())) return manifest.status();
        RETURN_IF_ERROR(objects_.remove({manifest_key(id)}));
    }
    Collector collector(objects_, retained);
    for (const Manifest& manifest : expired) RETURN_IF_ERROR(collector.collect(manifest));
    // Failed attempts have left objects with the newest backup's id.
    ASSIGN_OR_RETURN(auto keys,
                     objects_.list(data_folder + data_name_prefix(retained.roots.front().id())));
    for (bool has_more = true; has_more; keys.clear()) {
        ASSIGN_OR_RETURN(const auto page, objects_.list_page(data_folder, swept_key_));
        keys.insert(keys.end(), page.begin(), page.end());
        ASSIGN_OR_RETURN(const Names garbage, collector.find_garbage(keys));
        RETURN_IF_ERROR(collector.remove(garbage));
        swept_key_ = page.size() < Objects::Store::max_page_keys ? "" : page.back();
        has_more = !garbage.empty() && !swept_key_.empty();
    }
    return retained.expired.size();
}

}  // namespace backup
