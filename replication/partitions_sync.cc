// Sets up how the logs of each directory are synced.
#include <absl/random/random.h>

#include <algorithm>

#include "replication/partitions.h"
#include "replication/sync_queue.h"
#include "spdlog/spdlog.h"
#include "storage/journal/journal.h"
#include "storage/lost_records.h"

namespace replication {

namespace {

/// The other two methods sync the whole file system, and need syncfs to report write failures.
storage::SyncMethod possible_method(storage::SyncMethod configured, io::Disk& disk,
                                    const std::string& path) {
    if (configured == storage::SyncMethod::partition) return configured;
    const auto volume = disk.volume(path).status();
    if (!absl::IsFailedPrecondition(volume)) return configured;
    spdlog::warn(
        "log directory {}: log.sync.method has no effect, each partition syncs by itself: {}", path,
        base::message(volume));
    return storage::SyncMethod::partition;
}

/// Returns null if `method` needs no journal.
base::Result<std::unique_ptr<storage::Journal>> replay_journal(const storage::Journal::Place& place,
                                                               storage::SyncMethod method) {
    if (method == storage::SyncMethod::journal) return storage::Journal::open(place);
    RETURN_IF_ERROR(storage::Journal::remove(place));
    return nullptr;
}

}  // namespace

void Partitions::sync_by(storage::SyncMethod method, const BeforeJournal& before_journal,
                         const std::vector<std::string>& journaled) {
    sync_options_ = {method, before_journal, journaled};
    // A file system reports a failure only once, and may hold several of the directories. After a
    // failure, the logs of the remaining directories sync separately, so each sees its own errors.
    bool healthy = true;
    for (size_t i = 0; i < log_dirs_.size(); ++i) {
        if (shared_[i]->offline()) continue;
        const auto started = start_syncs(i);
        if (!started.ok())
            spdlog::error("log directory {}: partitions are offline, no journal: {}", log_dirs_[i],
                          base::message(started));
        healthy = healthy && started.ok() && sync_at_once(i);
    }
}

Partitions::Syncs Partitions::syncs(size_t log_dir) const {
    const std::lock_guard lock(syncs_mutex_);
    return syncs_[log_dir];
}

base::Status Partitions::start_syncs(size_t log_dir) {
    auto found = open_syncs(log_dir);
    if (found.ok()) shared_[log_dir]->share_syncs(found->queue, found->new_logs);
    const std::lock_guard lock(syncs_mutex_);
    syncs_[log_dir] = found.ok() ? *found : Syncs{.queue = nullptr, .ready = found.status()};
    return found.status();
}

/// Retries only on the second attempt to open a log: a replay for each of thousands of logs would
/// stall startup.
base::Status Partitions::retry_syncs(size_t log_dir, const base::TopicPartition& for_log) {
    if (shared_[log_dir]->offline()) return shared_[log_dir]->health();
    if (syncs(log_dir).ready.ok()) return base::ok();
    const std::lock_guard lock(retry_mutex_);
    base::Status ready = syncs(log_dir).ready;
    if (!absl::IsResourceExhausted(ready) || refused_.insert(for_log).second) return ready;
    RETURN_IF_ERROR(start_syncs(log_dir));
    spdlog::info("log directory {}: journal replayed, opening its partitions", log_dirs_[log_dir]);
    return base::ok();
}

base::Result<Partitions::Syncs> Partitions::open_syncs(size_t log_dir) {
    io::Disk& disk = shared_[log_dir]->disk();
    const std::string& path = log_dirs_[log_dir];
    const auto directory_of = [this, log_dir](const base::TopicPartition& id) {
        return directory_path(id, log_dir);
    };
    const auto on_loss = [this, log_dir](const std::string& why) -> base::Status {
        ASSIGN_OR_RETURN(const auto ids, stored_in(log_dir));
        spdlog::error("log directory {}: {} logs are incomplete, {}", log_dirs_[log_dir],
                      ids.size(), why);
        return storage::mark_incomplete(store_, ids);
    };
    const storage::Journal::Place place{
        .directory = path,
        .logs = {&disk, &store_, directory_of},
        .writer_id = absl::BitGen()(),
        .reserve_bytes = shared_[log_dir]->reserve_bytes(),
        .before_used = [before = sync_options_.before_journal, path] { return before(path); },
        .was_used = std::ranges::count(sync_options_.journaled, path) > 0,
        .on_loss = on_loss};
    const auto method = possible_method(sync_options_.method, disk, path);
    auto journal = replay_journal(place, method);
    if (absl::IsDataLoss(journal.status())) {
        ASSIGN_OR_RETURN(const auto ids, stored_in(log_dir));
        RETURN_IF_ERROR(storage::hold_incomplete(store_, ids));
        RETURN_IF_ERROR(storage::Journal::move_aside(place));
        spdlog::error("log directory {}: {} logs stay offline until other replicas lead them: {}",
                      path, ids.size(), base::message(journal.status()));
        journal = replay_journal(place, method);
    }
    RETURN_IF_ERROR(journal.status());
    Syncs out;
    out.journal = journal->get();
    std::unique_ptr<storage::SharedSync> shared_sync = *std::move(journal);
    if (method == storage::SyncMethod::filesystem) {
        ASSIGN_OR_RETURN(shared_sync, storage::sync_by_volume(disk, path));
    }
    if (method == storage::SyncMethod::journal) {
        auto is_slow = [dir = shared_[log_dir]] { return dir->has_slow_syncs(); };
        ASSIGN_OR_RETURN(auto new_logs, storage::sync_new_logs(disk, path, is_slow));
        out.new_logs = std::make_shared<SyncQueue>(shards_, shared_[log_dir], std::move(new_logs));
    }
    if (shared_sync)
        out.queue = std::make_shared<SyncQueue>(shards_, shared_[log_dir], std::move(shared_sync));
    return out;
}

/// After a crash, each log syncs its files several times as it is opened. For thousands of logs one
/// syncfs is far cheaper; for a few it may cost more, as it also writes unrelated dirty data.
/// Returns false if the sync failed.
bool Partitions::sync_at_once(size_t log_dir) {
    constexpr size_t many = 500;
    const std::string& path = log_dirs_[log_dir];
    const auto names = disk_.list(path);
    if (!names.ok() || names->size() < many) return true;
    // Bypasses the directory's own disk view: the failure may concern an unrelated file.
    const auto volume = disk_.volume(path);
    if (!volume.ok()) return true;
    const bool done =
        (*volume)->sync().ok() && store_.write({}, storage::Store::Durability::synced).ok();
    shared_[log_dir]->set_synced(done);
    return done;
}

void Partitions::write_back_and_wipe_soon() {
    for (size_t i = 0; i < log_dirs_.size(); ++i)
        if (const auto queue = syncs(i).queue) queue->wipe_soon();
}

void Partitions::write_back() {
    for (size_t i = 0; i < log_dirs_.size(); ++i)
        if (const auto queue = syncs(i).queue)
            queue->write_back().IgnoreError();  // close() reports the error
}

base::Status Partitions::close_syncs() {
    base::Status first;
    for (size_t i = 0; i < log_dirs_.size(); ++i) {
        const Syncs one = syncs(i);
        base::Status closed = one.queue ? one.queue->close() : one.ready;
        if (closed.ok() && one.journal) closed = one.journal->remove_file();
        first.Update(closed);
    }
    return first;
}

}  // namespace replication
