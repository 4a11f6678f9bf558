// Which log directory a partition is in, and its moves to another.
#include <absl/random/random.h>

#include <algorithm>

#include "replication/dir_balancer.h"
#include "replication/dir_moves.h"
#include "replication/partitions.h"
#include "replication/placement.h"
#include "spdlog/spdlog.h"
#include "storage/log_move.h"

namespace replication {

using base::TopicPartition;
using kafka::ErrorCode;

void Partitions::recover_moves() {
    for (size_t dir = 0; dir < log_dirs_.size(); ++dir) {
        const auto ids = stored_in(dir, storage::moving_suffix);
        if (!ids.ok()) continue;
        for (const auto& id : *ids) {
            std::vector<storage::Log::Place> places;
            places.reserve(log_dirs_.size());
            for (size_t other = 0; other < log_dirs_.size(); ++other)
                if (!shared_[other]->offline()) places.push_back(place(id, other));
            if (const auto done = storage::recover_move(places); !done.ok())
                spdlog::error("failed to recover {} after an interrupted move: {}",
                              storage::moving_directory(place(id, dir)), base::message(done));
        }
    }
}

void Partitions::set_move_options(const MoveOptions& options) {
    for (size_t i = 0; i < shared_.size(); ++i)
        shared_[i]->set_cordoned(i < options.cordoned.size() && options.cordoned[i]);
    moves_->set_rates(options.bytes_per_s, options.balancer_bytes_per_s);
    dir_balancer_->set_options(options);
}

bool Partitions::failed(size_t log_dir) const {
    return fenced(log_dir) || !syncs(log_dir).ready.ok();
}

std::optional<size_t> Partitions::find_log_dir(std::string_view path) const {
    const auto found = std::ranges::find(log_dirs_, path);
    if (found == log_dirs_.end()) return std::nullopt;
    return static_cast<size_t>(found - log_dirs_.begin());
}

std::optional<size_t> Partitions::log_dir_of(const TopicPartition& id) {
    const auto& entries = local(id).entries;
    const auto found = entries.find(id);
    return found == entries.end() ? std::nullopt : std::optional(found->second.log_dir);
}

void Partitions::prefer_log_dir(const std::string& topic, base::PartitionIndex index,
                                size_t log_dir) {
    if (index >= 0) placement_->prefer(log_name(topic, index), log_dir);
}

std::optional<size_t> Partitions::requested_log_dir(const TopicPartition& id,
                                                    const std::string& name) const {
    if (log_dirs_.size() == 1) return std::nullopt;
    if (const auto preferred = placement_->preferred(name)) return preferred;
    const auto pinned = storage::pinned_log_dir(store_, id);
    return pinned.ok() && *pinned ? find_log_dir(**pinned) : std::nullopt;
}

ErrorCode Partitions::move(const TopicPartition& id, const std::string& topic, size_t log_dir) {
    const auto from = log_dir_of(id);
    if (!from) {
        prefer_log_dir(topic, id.index, log_dir);
        return ErrorCode::replica_not_available;
    }
    const auto found = find(id);
    if (!found.ok() || !(*found)->health().ok() || fenced(*from))
        return ErrorCode::kafka_storage_error;
    moves_->request(id, log_dir);
    return ErrorCode::none;
}

std::vector<Partitions::Usage> Partitions::future_usage(const io::Shard& shard) const {
    CHECK(shard.here());
    return moves_->future_usage(shard);
}

base::Status Partitions::check_move(const TopicPartition& id, size_t log_dir) {
    const Entry& entry = local(id).entries.at(id);
    RETURN_IF_ERROR(entry.partition->health());
    RETURN_IF_ERROR(shared_[entry.log_dir]->health());
    RETURN_IF_ERROR(shared_[log_dir]->health());
    RETURN_IF_ERROR(syncs(log_dir).ready);
    return cordoned(log_dir) ? base::precondition(log_dirs_[log_dir] + " is cordoned") : base::ok();
}

base::Result<std::shared_ptr<storage::FutureLog>> Partitions::begin_move(const TopicPartition& id,
                                                                         size_t log_dir) {
    return local(id).entries.at(id).partition->begin_move(place(id, log_dir), absl::BitGen()());
}

base::Result<bool> Partitions::finish_move(const TopicPartition& id, size_t log_dir,
                                           storage::FutureLog& future) {
    Entry& entry = local(id).entries.at(id);
    ASSIGN_OR_RETURN(const bool switched, entry.partition->switch_to(future, shared_[log_dir]));
    if (!switched) return false;
    entry.log_dir = log_dir;
    entry.partition->set_archive(archives_[log_dir]);
    placement_->assign(id, log_dir);
    return true;
}

}  // namespace replication
