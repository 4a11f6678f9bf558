#include "services/backup/writer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/backoff.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/security/identity/crypto.h"
#include "fmt/core.h"
#include "services/backup/parallel.h"

namespace backup {

namespace {

constexpr int kMaxAttempts = 8;
/// Once this many attempts have missed records that were deleted before their upload, the next
/// gives such records up.
constexpr int kMaxIncompleteAttempts = 2;
/// An attempt that has uploaded this much does not count, as the next one continues it.
constexpr uint64_t kProgressBytes = uint64_t{256} << 20;
constexpr base::Backoff kAttemptBackoff{250, 5000};
/// Producers wait this long at most, so it grows only if the cut takes longer.
constexpr base::Backoff kMaxHoldMs{500, 4000};

std::string digest_of(const TopicIndex& index) {
    return identity::digest(identity::Hash::sha256, index.SerializeAsString());
}

/// As when nodes with a fixed cluster.id have come back empty. False if it is unknown.
bool has_only_new_disks(const metadata::Image& before, const metadata::Image& now) {
    std::set<base::Uuid> old_dirs;
    for (const auto& [id, broker] : before.brokers())
        old_dirs.insert(broker->log_dirs.begin(), broker->log_dirs.end());
    for (const auto& [id, broker] : now.brokers())
        for (const base::Uuid& dir : broker->log_dirs)
            if (old_dirs.contains(dir)) return false;
    return !old_dirs.empty();
}

/// Of a backup that can be read.
base::Result<bool> has_current_key(const Objects& objects, int64_t id) {
    if (!objects.keys().has_other_keys()) return true;
    const tiering::KeyRing keys = objects.keys().without_other_keys();
    Objects limited = objects.with_keys(keys);
    const base::Status status = read_manifest(limited, id).status();
    if (status.ok() || is_unreadable(status)) return status.ok();
    return status;
}

}  // namespace

base::Result<Manifest> Writer::create(bool full) {
    if (!objects_.keys().encrypts())
        return base::precondition(
            "backups need bucket.key.file, as they contain credentials\nMake a key with 'openssl "
            "rand "
            "-base64 32', give all brokers that file, and keep a copy elsewhere.");
    const base::InstantMs started_at = cluster_.now();
    uploaded_bytes_ = 0;
    incomplete_attempts_ = 0;
    if (full) draft_ = {};
    for (int failures = 0;;) {
        const uint64_t uploaded_before = uploaded_bytes_;
        auto manifest = attempt(full, failures, started_at);
        if (!absl::IsAborted(manifest.status()) || failures + 1 == kMaxAttempts) return manifest;
        RETURN_IF_ERROR(
            cluster_.sleep(std::chrono::milliseconds(kAttemptBackoff.delay_ms(failures))));
        if (uploaded_bytes_ - uploaded_before < kProgressBytes) ++failures;
    }
}

base::Result<Manifest> Writer::attempt(bool full, int failures, base::InstantMs started_at) {
    progress_.partitions = progress_.copied_partitions = 0;
    RETURN_IF_ERROR(open_draft(full));
    Manifest manifest;
    ASSIGN_OR_RETURN(const Cut cut, copy_cut(failures, manifest));
    RETURN_IF_ERROR(write_indexes(cut, manifest));
    ASSIGN_OR_RETURN(*manifest.mutable_metadata(), upload(serialize(*cut.image), "metadata"));
    manifest.set_id(draft_.id);
    manifest.set_nonce(cluster_.random() | 1U);
    manifest.set_parent_nonce(draft_.parent_nonce);
    manifest.set_cluster_id(cut.image->cluster_id());
    manifest.set_time_ms(cut.time_ms);
    manifest.set_duration_ms(cluster_.now() - started_at);
    manifest.set_uploaded_bytes(uploaded_bytes_);
    RETURN_IF_ERROR(check_stored(manifest));
    RETURN_IF_ERROR(commit(manifest));
    return manifest;
}

base::Status Writer::open_draft(bool full) {
    ASSIGN_OR_RETURN(const auto image, cluster_.newest_image());
    if (!metadata::tiers_served(*image))
        return base::precondition(
            fmt::format("backups need metadata.version {}\nUpgrade all nodes, then: moldau cluster "
                        "features upgrade",
                        metadata::kLevelWithTiers));
    RETURN_IF_ERROR(objects_.claim(image->cluster_id(), std::nullopt).status());
    ASSIGN_OR_RETURN(const auto ids, list_backups(objects_));
    const int64_t id = ids.empty() ? 1 : ids.back() + 1;
    ASSIGN_OR_RETURN(stored_, list_data());
    if (draft_.id == id) return base::ok();
    draft_ = {};
    if (!full && !ids.empty()) RETURN_IF_ERROR(load_parent(ids.back(), *image));
    draft_.id = id;
    return base::ok();
}

/// Topics whose index can't be read are copied from their start.
base::Status Writer::load_parent(int64_t id, const metadata::Image& image) {
    const auto parent = read_manifest(objects_, id);
    if (!parent.ok()) return is_unreadable(parent.status()) ? base::ok() : parent.status();
    const auto before = read_image(objects_, *parent);
    if (!before.ok() && !is_unreadable(before.status())) return before.status();
    if (before.ok() && has_only_new_disks(**before, image))
        return base::precondition(
            fmt::format("no broker has a disk that it had at backup {}, so this may be an empty "
                        "cluster with the old "
                        "cluster.id\nRestore that backup. Or, to go on and let it expire: moldau "
                        "backup create --full",
                        id));
    // Otherwise all later backups would need the old key.
    ASSIGN_OR_RETURN(const bool can_share, has_current_key(objects_, id));
    if (!can_share) return base::ok();
    draft_.parent_nonce = parent->nonce();
    for (const auto& topic : parent->topics()) draft_.topics[topic.id()] = {};
    return for_each_parallel(
        static_cast<size_t>(parent->topics_size()), options_.threads, [&](size_t i) {
            const auto& topic = parent->topics(static_cast<int>(i));
            const auto index = read_index(objects_, topic);
            if (index.ok())
                draft_.topics.at(topic.id()) = {*index, topic.index(), digest_of(*index)};
            return is_unreadable(index.status()) ? base::ok() : index.status();
        });
}

base::Result<std::set<std::string>> Writer::list_data() {
    ASSIGN_OR_RETURN(const auto keys, objects_.list(data_folder));
    std::set<std::string> names;
    for (const std::string& key : keys) names.insert(key.substr(data_folder.size()));
    return names;
}

/// The compacted partitions come first.
std::vector<Writer::Job> Writer::plan(const Cut& cut) {
    std::vector<Job> jobs;
    for (const auto& [id, ends] : cut.ends) {
        const metadata::Topic& topic = *cut.image->topic(id);
        auto& copies = *draft_.topics[id.to_string()].index.mutable_partitions();
        while (copies.size() < std::ssize(ends)) copies.Add();
        for (const auto& row : topic.partitions) {
            const Ends& its_ends = ends[static_cast<size_t>(row->index)];
            jobs.push_back({&topic, row.get(), &its_ends, &copies[row->index]});
        }
    }
    std::ranges::stable_partition(jobs, &Job::is_compacted);
    return jobs;
}

base::Result<Cut> Writer::copy_cut(int failures, Manifest& manifest) {
    ASSIGN_OR_RETURN(const auto image, cluster_.newest_image());
    std::optional<CompactionPause> pause(std::in_place, cluster_, *image);
    ASSIGN_OR_RETURN(Cut cut,
                     take_cut(cluster_, std::chrono::milliseconds(kMaxHoldMs.delay_ms(failures))));
    std::vector<Job> jobs = plan(cut);
    progress_.partitions = static_cast<int32_t>(jobs.size());
    const auto others = std::ranges::partition_point(jobs, &Job::is_compacted);
    RETURN_IF_ERROR(copy({jobs.begin(), others}, &*pause));
    pause.reset();
    RETURN_IF_ERROR(copy({others, jobs.end()}, nullptr));
    for (const Job& job : jobs) {
        if (job.is_complete) continue;
        std::string name = partition_name(*job.topic, job.row->index);
        // Its coordinator deletes a state once it has written a newer one, which lies past the cut.
        if (incomplete_attempts_ < kMaxIncompleteAttempts ||
            job.topic->name == metadata::share_state_topic) {
            ++incomplete_attempts_;
            return absl::AbortedError("records of " + name +
                                      " were deleted before they were copied");
        }
        manifest.add_incomplete_partitions(std::move(name));
    }
    return cut;
}

base::Status Writer::copy(std::span<Job> jobs, CompactionPause* pause) {
    const CopyContext context{cluster_, options_.limits, stored_, [&](base::Bytes batches) {
                                  if (pause != nullptr) pause->extend_if_due();
                                  return upload(std::move(batches), "records");
                              }};
    return for_each_parallel(jobs.size(), options_.threads, [&](size_t i) -> base::Status {
        Job& job = jobs[i];
        // A compacted copy counts only once the pause is confirmed.
        Partition unconfirmed = pause != nullptr ? *job.copy : Partition();
        Partition& copy = pause != nullptr ? unconfirmed : *job.copy;
        ASSIGN_OR_RETURN(job.is_complete,
                         copy_partition(context, *job.topic, *job.row, *job.ends, copy));
        if (pause != nullptr) {
            RETURN_IF_ERROR(pause->confirm(job.row->leader));
            *job.copy = std::move(unconfirmed);
        }
        ++progress_.copied_partitions;
        return base::ok();
    });
}

base::Result<Object> Writer::upload(base::Bytes bytes, std::string_view kind) {
    Object object;
    object.set_name(data_name(draft_.id, cluster_.random(), kind));
    ASSIGN_OR_RETURN(const uint64_t size,
                     objects_.put(data_folder + object.name(), std::move(bytes)));
    object.set_size(size);
    uploaded_bytes_ += size;
    return object;
}

base::Status Writer::write_indexes(const Cut& cut, Manifest& manifest) {
    for (const auto& [name, topic] : cut.image->topics()) {
        if (!cut.ends.contains(topic->id)) continue;
        auto& entry = *manifest.add_topics();
        entry.set_name(name);
        entry.set_id(topic->id.to_string());
    }
    return for_each_parallel(cut.ends.size(), options_.threads, [&](size_t i) -> base::Status {
        auto& entry = *manifest.mutable_topics(static_cast<int>(i));
        TopicDraft& topic = draft_.topics.at(entry.id());
        std::string digest = digest_of(topic.index);
        if (digest != topic.stored_digest || !stored_.contains(topic.stored.name())) {
            ASSIGN_OR_RETURN(topic.stored, upload(serialize(topic.index), "index"));
            topic.stored_digest = std::move(digest);
        }
        *entry.mutable_index() = topic.stored;
        entry.set_partitions(topic.index.partitions_size());
        for (const Partition& p : topic.index.partitions())
            entry.set_bytes(entry.bytes() + stored_bytes(p, p.start(), p.end()));
        return base::ok();
    });
}

/// Another writer's retention may have deleted them, or a folder was unmounted meanwhile.
base::Status Writer::check_stored(const Manifest& manifest) {
    ASSIGN_OR_RETURN(const auto names, list_data());
    bool has_all = names.contains(manifest.metadata().name());
    for (const auto& topic : manifest.topics()) {
        has_all = has_all && names.contains(topic.index().name());
        for (const Partition& partition : draft_.topics.at(topic.id()).index.partitions())
            for (const Chunk& chunk : partition.chunks())
                has_all = has_all && names.contains(chunk.object().name());
    }
    return has_all ? base::ok() : absl::AbortedError("objects have disappeared from the bucket");
}

base::Status Writer::commit(const Manifest& manifest) {
    auto put =
        objects_
            .put(manifest_key(manifest.id()), serialize(manifest), Objects::Store::Put::if_absent)
            .status();
    if (!put.ok() && !absl::IsAlreadyExists(put)) return put;
    draft_ = {};
    // The id is free again once its backup has expired, so this one must be the newest, or the
    // parent of the next.
    ASSIGN_OR_RETURN(const auto ids, list_backups(objects_));
    const auto next = std::ranges::upper_bound(ids, manifest.id());
    const auto witness = read_manifest(objects_, next == ids.end() ? manifest.id() : *next);
    if (!witness.ok() && !absl::IsNotFound(witness.status())) return witness.status();
    if (witness.ok() &&
        (witness->nonce() == manifest.nonce() || witness->parent_nonce() == manifest.nonce()))
        return base::ok();
    return absl::AbortedError("another broker has taken a backup at the same time");
}

}  // namespace backup
