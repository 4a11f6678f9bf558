#include "replication/dir_balancer.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "replication/dir_moves.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"

namespace replication {

namespace {

constexpr std::chrono::milliseconds dir_scan_interval{5000};
/// Retention makes sizes rise and fall, which must not send a replica back.
constexpr base::InstantMs moved_rest_ms = 3'600'000;
constexpr base::InstantMs failed_move_rest_ms = 600'000;
/// The space of removed files is freed gradually: see io::RemovedFiles.
constexpr base::InstantMs freeing_ms = 60'000;

}  // namespace

DirBalancer::DirBalancer(io::Shards& shards, io::Disk& disk, Partitions& partitions,
                         DirMoves& moves)
    : shards_(shards),
      home_(shards.at(0)),
      disk_(disk),
      partitions_(partitions),
      moves_(moves),
      stalled_(partitions.log_dirs().size()) {}

void DirBalancer::set_options(const MoveOptions& options) {
    if (partitions_.log_dirs().size() < 2) return;
    home_.post([this, options] {
        if (std::exchange(options_, options) != options && !busy_) schedule({});
    });
}

void DirBalancer::stop() {
    stopped_ = true;
    timer_.reset();
}

void DirBalancer::schedule(std::chrono::milliseconds pause) {
    busy_ = false;
    timer_ = nullptr;
    if (!enabled()) return;
    timer_ = home_.after(pause, [this] {
        busy_ = true;
        moves_.when_idle([this] { scan(); });
    });
}

void DirBalancer::scan() {
    replicas_.clear();
    pending_shards_ = shards_.count();
    for (size_t i = 0; i < shards_.count(); ++i)
        shards_.at(i).post([this, &shard = shards_.at(i)] {
            home_.post([this, found = scan_shard(shard)] { on_replicas(found); });
        });
}

std::vector<dir_plan::Replica> DirBalancer::scan_shard(const io::Shard& shard) const {
    std::vector<dir_plan::Replica> out;
    partitions_.each(shard, [&](const base::TopicPartition& id, size_t dir, const Partition* p) {
        out.push_back({.id = id,
                       .dir = dir,
                       .bytes = p ? p->log().size_bytes() : 0,
                       .stays = moves_.is_pinned(id),
                       .stuck = !p || !p->health().ok() || p->log().repair().last_damaged()});
    });
    return out;
}

void DirBalancer::on_replicas(const std::vector<dir_plan::Replica>& found) {
    replicas_.insert(replicas_.end(), found.begin(), found.end());
    if (--pending_shards_ > 0) return;
    if (!enabled()) return schedule({});
    shards_.block(
        [this] { home_.post([this, dirs = measure()]() mutable { plan(std::move(dirs)); }); });
}

std::vector<dir_plan::Dir> DirBalancer::measure() const {
    const auto& paths = partitions_.log_dirs();
    std::vector<dir_plan::Dir> out;
    for (size_t i = 0; i < paths.size(); ++i) {
        size_t volume = 0;
        while (volume < i && !disk_.same_volume(paths[volume], paths[i])) ++volume;
        std::error_code error;
        const auto space = std::filesystem::space(paths[i], error);
        // As df counts: without the blocks that are reserved for root.
        const uint64_t total = space.capacity - space.free + space.available;
        out.push_back({.path = paths[i],
                       .volume = volume,
                       .total_bytes = error ? 0 : total,
                       .free_bytes = error ? 0 : space.available,
                       .reserve_bytes = partitions_.reserve_bytes(),
                       .failed = partitions_.failed(i),
                       .cordoned = partitions_.cordoned(i)});
    }
    return out;
}

void DirBalancer::plan(std::vector<dir_plan::Dir> dirs) {
    if (!enabled()) return schedule({});
    apply_history(dirs);
    proposed_ = dir_plan::next_move(dirs, replicas_, options_.max_usage_percent);
    if (!proposed_) {
        report_stalls(dirs);
        return schedule(dir_scan_interval);
    }
    auto reason = dir_plan::describe(*proposed_, dirs, options_.max_usage_percent);
    partitions_.home(proposed_->id)
        .post([this, move = *proposed_, reason = std::move(reason)]() mutable {
            moves_.propose(move, std::move(reason));
            home_.post([this] { schedule({}); });
        });
}

void DirBalancer::apply_history(std::vector<dir_plan::Dir>& dirs) {
    const base::InstantMs now = home_.now();
    if (const auto last = std::exchange(proposed_, std::nullopt)) {
        const auto replica = std::ranges::find(replicas_, last->id, &dir_plan::Replica::id);
        const bool failed = replica != replicas_.end() && replica->dir == last->from;
        history_.insert_or_assign(last->id, Moved{*last, now, failed});
    }
    std::erase_if(history_, [now](const auto& entry) {
        const Moved& moved = entry.second;
        return now - moved.at >= (moved.failed ? failed_move_rest_ms : moved_rest_ms);
    });
    // Several failures suggest that the target is at fault, not the replicas.
    constexpr int max_failures = 3;
    std::vector<int> failures(dirs.size());
    for (const auto& [id, moved] : history_)
        if (moved.failed && ++failures[moved.move.to] == max_failures)
            dirs[moved.move.to].failed = true;
    for (dir_plan::Replica& replica : replicas_) {
        const auto found = history_.find(replica.id);
        if (found == history_.end()) continue;
        const Moved& moved = found->second;
        (moved.failed ? replica.stuck : replica.stays) = true;
        if (moved.failed || now - moved.at >= freeing_ms) continue;
        for (dir_plan::Dir& dir : dirs)
            if (dir.volume == dirs[moved.move.from].volume) dir.freeing_bytes += moved.move.bytes;
    }
}

void DirBalancer::report_stalls(const std::vector<dir_plan::Dir>& dirs) {
    // With all of them cordoned, the replicas are for the controller to move.
    const bool all = std::ranges::all_of(dirs, &dir_plan::Dir::cordoned);
    for (size_t i = 0; i < dirs.size(); ++i) {
        const auto left = std::ranges::count(replicas_, i, &dir_plan::Replica::dir);
        const bool stalled = dirs[i].cordoned && !all && left > 0;
        if (stalled && !stalled_[i])
            spdlog::warn(
                "log directory {} is cordoned, but {} replicas can't leave it: no other directory "
                "has room for them, or their logs or last moves have failed",
                dirs[i].path, left);
        stalled_[i] = stalled;
    }
}

}  // namespace replication
