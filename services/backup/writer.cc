#include "services/backup/writer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/backoff.h"
#include "common/metadata/bucket.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "fmt/core.h"
#include "services/backup/parallel.h"
#include "services/backup/reader.h"

namespace backup {

namespace {

constexpr int kMaxAttempts = 8;
/// Later attempts go on without the partitions that are in trouble.
constexpr int kStrictAttempts = 4;
/// Once this many attempts have missed records that were deleted before their upload, the next
/// gives such records up.
constexpr int kMaxIncompleteAttempts = 2;
/// An attempt that has uploaded this much does not count, as the next one continues it.
constexpr uint64_t kProgressBytes = uint64_t{256} << 20;
constexpr base::Backoff kAttemptBackoff{250, 5000};
/// Producers wait this long at most, so it grows only if the cut takes longer.
constexpr base::Backoff kMaxHoldMs{250, 4000};

/// As when nodes with a fixed cluster.id have come back empty. Disks that were replaced one by one
/// leave the ids of the topics as they were. False if it is unknown.
bool has_nothing_in_common(const metadata::Image& before, const metadata::Image& now) {
    for (const auto& [name, topic] : before.topics())
        if (now.topic(topic->id) != nullptr) return false;
    std::set<base::Uuid> old_dirs;
    for (const auto& [id, broker] : before.brokers())
        old_dirs.insert(broker->log_dirs.begin(), broker->log_dirs.end());
    for (const auto& [id, broker] : now.brokers())
        for (const base::Uuid& dir : broker->log_dirs)
            if (old_dirs.contains(dir)) return false;
    return !old_dirs.empty();
}

/// Returns whether the current key alone can read the backup, which must be readable.
base::Result<bool> has_current_key(const Objects& objects, int64_t id) {
    if (!objects.keys().has_other_keys()) return true;
    const tiering::KeyRing keys = objects.keys().without_other_keys();
    Objects limited = objects.with_keys(keys);
    base::Status status = read_manifest(limited, id).status();
    if (status.ok() || is_unreadable(status)) return status.ok();
    return status;
}

}  // namespace

base::Result<Manifest> Writer::create(const Request& request) {
    if (!objects_.keys().encrypts())
        return base::precondition(
            "backups need bucket.key.file, as they contain credentials\nMake a key with 'openssl "
            "rand -base64 32', give all brokers that file, and keep a copy elsewhere.");
    const base::InstantMs started_at = cluster_.now();
    request_ = request;
    uploaded_bytes_ = 0;
    has_stalled_ = false;
    progress_.damaged_partitions = incomplete_attempts_ = 0;
    if (request.full) draft_ = {};
    for (failures_ = 0;;) {
        const uint64_t uploaded_before = uploaded_bytes_;
        auto manifest = attempt(started_at);
        if (!absl::IsAborted(manifest.status()) || failures_ + 1 == kMaxAttempts) return manifest;
        RETURN_IF_ERROR(
            cluster_.sleep(std::chrono::milliseconds(kAttemptBackoff.delay_ms(failures_))));
        if (uploaded_bytes_ - uploaded_before < kProgressBytes) ++failures_;
    }
}

base::Result<size_t> Writer::apply_retention(int64_t retention_ms) {
    RETURN_IF_ERROR(check_bucket().status());
    return retention_.apply(retention_ms, cluster_.trusted_time());
}

base::Result<Manifest> Writer::attempt(base::InstantMs started_at) {
    progress_.partitions = progress_.copied_partitions = 0;
    RETURN_IF_ERROR(open_draft());
    Manifest manifest;
    ASSIGN_OR_RETURN(const Cut cut, copy_cut(manifest));
    add_topics(cut, manifest);
    ASSIGN_OR_RETURN(*manifest.mutable_metadata(), upload(serialize(*cut.image), "metadata"));
    manifest.set_id(draft_.id);
    manifest.set_nonce(cluster_.random() | 1U);
    manifest.set_parent_nonce(draft_.parent_nonce);
    manifest.set_next_check(draft_.checks.next());
    manifest.set_cluster_id(cut.image->cluster_id());
    manifest.set_time_ms(cut.time_ms);
    manifest.set_duration_ms(cluster_.now() - started_at);
    manifest.set_uploaded_bytes(uploaded_bytes_);
    RETURN_IF_ERROR(check_stored(manifest));
    RETURN_IF_ERROR(check_bucket().status());
    RETURN_IF_ERROR(commit(manifest));
    return manifest;
}

base::Result<metadata::ImagePtr> Writer::check_bucket() {
    ASSIGN_OR_RETURN(auto image, cluster_.newest_image());
    if (!metadata::tiers_served(*image))
        return base::precondition(
            fmt::format("backups need metadata.version {}\nUpgrade all nodes, then: moldau cluster "
                        "features upgrade",
                        metadata::kLevelWithTiers));
    ASSIGN_OR_RETURN(const int64_t id, objects_.claim(image->cluster_id(), std::nullopt));
    RETURN_IF_ERROR(cluster_.check_is_no_copy());
    RETURN_IF_ERROR(metadata::check_bucket_view(*image, {id, objects_.keys().ids()}));
    return image;
}

base::Status Writer::open_draft() {
    ASSIGN_OR_RETURN(const auto image, check_bucket());
    ASSIGN_OR_RETURN(const auto ids, list_backups(objects_));
    const int64_t id = ids.empty() ? 1 : ids.back() + 1;
    if (draft_.id == id) return base::ok();
    draft_ = {};
    if (!request_.full && !ids.empty()) RETURN_IF_ERROR(load_parent(ids.back(), *image));
    draft_.id = id;
    return base::ok();
}

base::Status Writer::load_parent(int64_t id, const metadata::Image& image) {
    const auto parent = read_manifest(objects_, id);
    if (!parent.ok()) return is_unreadable(parent.status()) ? base::ok() : parent.status();
    const auto before = read_image(objects_, *parent);
    if (!before.ok() && !is_unreadable(before.status())) return before.status();
    if (before.ok() && has_nothing_in_common(**before, image))
        return base::precondition(
            fmt::format("the cluster has none of the disks and topics of backup {}, so it may be "
                        "an empty cluster with the old cluster.id\nRestore that backup. Or, to go "
                        "on and let it expire: moldau backup create --full",
                        id));
    // Sharing its chunks would make all later backups need the old key.
    ASSIGN_OR_RETURN(const bool can_share, has_current_key(objects_, id));
    if (!can_share) return base::ok();
    draft_.parent_nonce = parent->nonce();
    draft_.checks = {*parent, request_.check_interval_ms, cluster_.wall_time()};
    for (const auto& topic : parent->topics()) draft_.topics[topic.id()].inherit(topic);
    return base::ok();
}

bool Writer::is_tolerant() const { return failures_ >= kStrictAttempts; }

/// The partitions of a topic are adjacent, so that few indexes are in memory at once.
std::vector<Writer::Job> Writer::plan(const Cut& cut) {
    std::erase_if(purged_topics_, [&](const auto& id) { return !cut.ends.contains(id); });
    std::vector<Job> jobs;
    for (const auto& [id, ends] : cut.ends) {
        const metadata::Topic& topic = *cut.image->topic(id);
        TopicDraft& draft = draft_.topics[id.to_string()];
        draft.begin(static_cast<int32_t>(ends.size()));
        for (const auto& row : topic.partitions)
            jobs.push_back({&topic, row.get(), &ends[static_cast<size_t>(row->index)], &draft});
    }
    return jobs;
}

base::Result<Cut> Writer::copy_cut(Manifest& manifest) {
    ASSIGN_OR_RETURN(const auto image, cluster_.newest_image());
    std::optional<CompactionPause> pause(std::in_place, cluster_, *image);
    ASSIGN_OR_RETURN(Cut cut,
                     take_cut(cluster_, {std::chrono::milliseconds(kMaxHoldMs.delay_ms(failures_)),
                                         is_tolerant(), [this](const auto& topic) {
                                             return is_excluded(topic, request_.topics);
                                         }}));
    std::vector<Job> jobs = plan(cut);
    progress_.partitions = static_cast<int32_t>(jobs.size());
    const auto unpurged = std::ranges::stable_partition(
        jobs, [this](const Job& job) { return purged_topics_.contains(job.topic->id); });
    const auto others = std::ranges::stable_partition(
        unpurged, [](const Job& job) { return job.ends->is_compacted; });
    RETURN_IF_ERROR(copy_all({jobs.begin(), others.begin()}, &*pause));
    pause.reset();
    RETURN_IF_ERROR(copy_all(others, nullptr));
    RETURN_IF_ERROR(name_gaps(cut, jobs, manifest));
    return cut;
}

base::Status Writer::name_gaps(const Cut& cut, std::span<const Job> jobs, Manifest& manifest) {
    base::Status status;
    for (const Job& job : jobs) {
        if (job.gap.empty()) continue;
        manifest.add_incomplete_partitions(partition_name(*job.topic, job.row->index));
        manifest.add_incomplete_reasons(job.gap);
        if (job.gap != deleted_before_copy) continue;
        purged_topics_.insert(job.topic->id);
        // Its coordinator deletes a state once it has written a newer one, which lies past the cut.
        if (incomplete_attempts_ < kMaxIncompleteAttempts ||
            job.topic->name == metadata::share_state_topic)
            status = absl::AbortedError(gap_text(manifest, manifest.incomplete_reasons_size() - 1));
    }
    for (const int32_t index : cut.unsettled_coordinators) {
        manifest.add_incomplete_partitions(
            fmt::format("{}-{}", metadata::transactions_topic, index));
        manifest.add_incomplete_reasons(
            "a commit may have been in progress, and may be restored in part");
    }
    if (!status.ok()) ++incomplete_attempts_;
    return status;
}

base::Status Writer::copy_all(std::span<Job> jobs, CompactionPause* pause) {
    return for_each_parallel(jobs.size(), options_.threads, [&](size_t i) -> base::Status {
        Job& job = jobs[i];
        ASSIGN_OR_RETURN(Partition* const copy, job.draft->open(objects_, job.row->index));
        RETURN_IF_ERROR(copy_one(job, pause, *copy));
        // A copy that was broken off has not set it.
        copy->set_local_start(std::clamp(copy->local_start(), copy->start(), copy->end()));
        if (!job.gap.empty() && job.gap != deleted_before_copy)
            job.gap +=
                copy->chunks().empty()
                    ? "; none of its records are in this backup, but earlier ones may have some"
                    : fmt::format("; its records from offset {} on are missing", copy->end());
        ++progress_.copied_partitions;
        return job.draft->finish(job.row->index, draft_.id, [this](base::Bytes index) {
            return upload(std::move(index), "index");
        });
    });
}

base::Status Writer::copy_one(Job& job, CompactionPause* pause, Partition& copy) {
    if (is_excluded(*job.topic, request_.topics)) {
        drop_records(job.ends->end, copy);
        return base::ok();
    }
    if (job.ends->error_code != kafka::ErrorCode::none) {
        job.gap = unread_end_reason(*job.row, *job.ends);
        return base::ok();
    }
    const Partition before = copy;
    base::Status status = extend(job, pause, copy);
    if (status.ok()) return status;
    // A compacted copy counts only once the pause is confirmed.
    if (job.ends->is_compacted) copy = before;
    ASSIGN_OR_RETURN(const bool gives_up, should_give_up(job, status));
    if (!gives_up) return status;
    if (copy.end() < before.end()) copy = before;
    job.gap = base::message(status);
    return base::ok();
}

base::Result<bool> Writer::should_give_up(const Job& job, const base::Status& failure) {
    if (absl::IsDeadlineExceeded(failure)) return true;
    if (!is_tolerant() || !absl::IsAborted(failure)) return false;
    ASSIGN_OR_RETURN(const auto image, cluster_.newest_image());
    const auto* row = image->partition({job.topic->id, job.row->index});
    const bool has_new_leader = row != nullptr && row->leader_epoch != job.row->leader_epoch;
    return !has_new_leader || failures_ + 1 == kMaxAttempts;
}

base::Status Writer::extend(Job& job, CompactionPause* pause, Partition& copy) {
    ASSIGN_OR_RETURN(const bool can_share, is_intact(job, pause, copy));
    if (!can_share) {
        ++progress_.damaged_partitions;
        copy.Clear();
    }
    const CopyContext context{cluster_, options_.limits,
                              [&](base::Bytes batches) {
                                  if (pause != nullptr) pause->extend_if_due();
                                  return upload(std::move(batches), "records");
                              },
                              has_stalled_};
    ASSIGN_OR_RETURN(const bool is_complete,
                     copy_partition(context, *job.topic, *job.row, *job.ends, copy));
    if (!is_complete) job.gap = deleted_before_copy;
    return job.ends->is_compacted ? pause->confirm(job.row->leader) : base::ok();
}

/// Checks this backup's share of the chunks that it would inherit.
base::Result<bool> Writer::is_intact(const Job& job, CompactionPause* pause,
                                     const Partition& copy) {
    const std::string own_prefix = data_name_prefix(draft_.id);
    for (const Chunk& chunk : copy.chunks()) {
        const std::string& name = chunk.object().name();
        if (chunk.end() <= job.ends->start || name.starts_with(own_prefix) ||
            !draft_.checks.has(name))
            continue;
        if (pause != nullptr) pause->extend_if_due();
        const base::Status status = read_chunk(objects_, chunk).status();
        if (is_unreadable(status)) return false;
        RETURN_IF_ERROR(status);
    }
    return true;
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

void Writer::add_topics(const Cut& cut, Manifest& manifest) {
    for (const auto& [name, topic] : cut.image->topics()) {
        if (!cut.ends.contains(topic->id)) continue;
        auto& entry = *manifest.add_topics() = draft_.topics.at(topic->id.to_string()).entry();
        entry.set_name(name);
        entry.set_id(topic->id.to_string());
        entry.set_is_excluded(is_excluded(*topic, request_.topics));
    }
}

/// Another writer's retention may have deleted the new objects, or a folder was unmounted
/// meanwhile.
base::Status Writer::check_stored(const Manifest& manifest) {
    ASSIGN_OR_RETURN(auto keys, objects_.list(data_folder + data_name_prefix(draft_.id)));
    std::ranges::sort(keys);
    const auto is_stored = [&](const std::string& name) {
        return std::ranges::binary_search(keys, data_folder + name);
    };
    const auto has_all = [&](const Manifest::Topic& topic) {
        return std::ranges::all_of(draft_.topics.at(topic.id()).new_names(), is_stored);
    };
    if (is_stored(manifest.metadata().name()) && std::ranges::all_of(manifest.topics(), has_all))
        return base::ok();
    draft_ = {};
    return absl::AbortedError("objects have disappeared from the bucket");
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
