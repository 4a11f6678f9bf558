#include "replication/removals.h"

#include <algorithm>
#include <utility>

#include "replication/sync_queue.h"
#include "spdlog/spdlog.h"
#include "storage/destroy.h"
#include "storage/journal/journal.h"
#include "storage/lost_records.h"

namespace replication {

namespace {

using Place = storage::Log::Place;

Place deleted_place(Place place) {
    place.directory += Removals::deleted_suffix;
    return place;
}

}  // namespace

void Removals::add(Removal removal) {
    {
        const std::lock_guard lock(mutex_);
        waiting_.push_back(std::move(removal));
        if (std::exchange(running_, true)) return;
    }
    run_soon();
}

void Removals::run_soon() {
    shards_.block([self = shared_from_this()] { self->run(); });
}

std::vector<Removals::Removal> Removals::take_group() {
    const std::lock_guard lock(mutex_);
    std::vector<Removal> group;
    for (; !waiting_.empty() && group.size() < max_group_size; waiting_.pop_front())
        group.push_back(std::move(waiting_.front()));
    return group;
}

bool Removals::keep_running() {
    const std::lock_guard lock(mutex_);
    return running_ = !waiting_.empty();
}

void Removals::run() {
    auto group = take_group();
    // A partition that is closed and then removed may be in the group twice.
    const auto removed = std::ranges::stable_partition(group, &Removal::keep_data);
    close_all({group.begin(), removed.begin()});
    remove_all(removed);
    if (keep_running()) run_soon();
}

/// A reopened log knows nothing of its earlier journal entries, so they are voided.
void Removals::close_all(std::span<Removal> group) {
    std::vector<base::Status> outcomes;
    std::vector<base::TopicPartition> synced;
    storage::Journal* journal = nullptr;
    for (auto& one : group) {
        outcomes.push_back(one.partition ? one.partition->close_log() : base::ok());
        if (one.partition && outcomes.back().ok()) synced.push_back(one.place.id);
        if (one.place.journal != nullptr) journal = one.place.journal;
        one.partition.reset();
    }
    const base::Status voided = journal != nullptr ? journal->forget_all(synced) : base::ok();
    for (size_t i = 0; i < group.size(); ++i) {
        outcomes[i].Update(voided);
        if (!outcomes[i].ok()) {
            dir_->set_synced(false);
            spdlog::error("failed to close {}: {}", group[i].place.directory,
                          base::message(outcomes[i]));
        }
        group[i].done(outcomes[i]);
    }
}

void Removals::remove_all(std::span<Removal> group) {
    std::vector<Place> places;
    for (auto& one : group) {
        one.partition.reset();
        places.push_back(std::move(one.place));
    }
    const auto outcomes = remove_now(places);
    if (const auto syncs = dir_->syncs(); syncs && !places.empty()) syncs->wipe_soon();
    for (size_t i = 0; i < group.size(); ++i) group[i].done(outcomes[i]);
}

/// Renames the directories durably.
std::vector<base::Status> Removals::rename_all(std::span<const Place> places) {
    io::Disk& disk = dir_->disk();
    std::vector<base::Status> out(places.size());
    bool any = false;
    for (size_t i = 0; i < places.size(); ++i) {
        const std::string aside = places[i].directory + std::string(storage::unreadable_suffix);
        if (disk.exists(aside)) out[i] = disk.remove_all(aside);
        // A log without records has no directory.
        if (!out[i].ok() || !disk.exists(places[i].directory)) continue;
        out[i] = disk.rename(places[i].directory, deleted_place(places[i]).directory);
        any = any || out[i].ok();
    }
    const base::Status synced = any ? disk.sync_directory(dir_->path()) : base::ok();
    for (auto& one : out) one.Update(synced);
    return out;
}

std::vector<base::Status> Removals::remove_now(std::span<const Place> places) {
    auto out = rename_all(places);
    std::vector<Place> renamed;
    for (size_t i = 0; i < places.size(); ++i)
        if (out[i].ok()) renamed.push_back(deleted_place(places[i]));
    const auto destroyed = storage::destroy_logs(renamed);
    for (size_t i = 0, next = 0; i < places.size(); ++i) {
        if (out[i].ok()) out[i] = destroyed[next++];
        if (out[i].ok()) continue;
        // The partition may be reopened, and find data that this process has not synced.
        dir_->set_synced(false);
        spdlog::error("failed to delete {}: {}", places[i].directory, base::message(out[i]));
    }
    return out;
}

}  // namespace replication
