// Opens logs, and starts over those that have lost records once other replicas cover the loss.
#include <absl/random/random.h>

#include <algorithm>

#include "replication/partitions.h"
#include "replication/placement.h"
#include "spdlog/spdlog.h"
#include "storage/destroy.h"
#include "storage/journal/journal.h"
#include "storage/lost_records.h"

namespace replication {

base::Result<std::unique_ptr<storage::Log>> Partitions::open_log(
    const storage::Log::Place& at, size_t log_dir, const storage::LogConfig& config,
    const replica::Assignment& to) const {
    RETURN_IF_ERROR(check_hold(at, log_dir, to));
    auto log = storage::Log::open(at, config, io::wall_clock());
    if (!absl::IsDataLoss(log.status())) return log;
    ASSIGN_OR_RETURN(const bool has_files, storage::has_segments(at));
    if (!others_cover(to, has_files)) return log;
    RETURN_IF_ERROR(storage::start_over(at, absl::BitGen()()));
    spdlog::warn("[{}] starting with an empty log, to be copied from broker {}: {}{}", at.label(),
                 to.row.leader.value, base::message(log.status()),
                 has_files ? fmt::format(". The old files are in {}{}", at.directory,
                                         storage::unreadable_suffix)
                           : "");
    auto empty = at;
    empty.synced = false;
    return storage::Log::open(empty, config, io::wall_clock());
}

/// A log whose journal was damaged is valid as far as it goes, so it only needs to catch up. An
/// operator accepts the loss by removing the damaged journal.
base::Status Partitions::check_hold(const storage::Log::Place& at, size_t log_dir,
                                    const replica::Assignment& to) const {
    ASSIGN_OR_RETURN(const bool held, storage::is_held(at));
    if (!held) return base::ok();
    const std::string damaged = storage::Journal::damaged_path(log_dirs_[log_dir]);
    if (!disk_.exists(damaged) || others_cover(to, true)) return storage::release_hold(at);
    return base::data_loss("its newest records may have been in " + damaged);
}

/// Whether another broker leads, and enough replicas are in sync without this one.
bool Partitions::others_cover(const replica::Assignment& to, bool has_files) const {
    // Metadata from before this process registered may be arbitrarily old.
    const auto self = to.brokers.find(self_);
    if (self == to.brokers.end() || self->second.epoch != broker_epoch_) return false;
    const replica::Row& row = to.row;
    if (row.leader == replica::kNobody || row.leader == self_) return false;
    if (std::ranges::find(row.isr, self_) != row.isr.end()) return false;
    // Without files there is nothing to lose, and min.insync.replicas may need this replica.
    const auto others = std::ssize(row.replicas) - 1;
    return std::ssize(row.isr) >= to.min_isr || (!has_files && std::ssize(row.isr) == others);
}

base::Status Partitions::rename_orphans(
    const std::function<bool(const base::TopicPartition&)>& assigned, const std::string& suffix) {
    for (size_t dir = 0; dir < log_dirs_.size(); ++dir) {
        ASSIGN_OR_RETURN(auto ids, stored_in(dir));
        std::erase_if(ids, assigned);
        if (ids.empty()) continue;
        // The rows go first: files without rows are a valid log, rows without files are not.
        storage::WriteBatch rows;
        for (const auto& id : ids) RETURN_IF_ERROR(storage::remove_rows(place(id, dir), rows));
        RETURN_IF_ERROR(store_.write(rows, storage::Store::Durability::synced));
        for (const auto& id : ids) {
            const std::string path = directory_path(id, dir);
            RETURN_IF_ERROR(disk_.rename(path, path + suffix));
            placement_->remove(id);
            spdlog::warn("kept {}{}: the recovered metadata assigns no such replica to this broker",
                         path, suffix);
        }
        RETURN_IF_ERROR(disk_.sync_directory(log_dirs_[dir]));
    }
    return base::ok();
}

}  // namespace replication
