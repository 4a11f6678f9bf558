#include "replication/dir_moves.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "spdlog/spdlog.h"
#include "storage/future_log.h"
#include "storage/log_move.h"

namespace replication {

using base::TopicPartition;

namespace {

constexpr int64_t min_move_step_bytes = 4 << 10;
constexpr int64_t max_move_step_bytes = 16 << 20;
/// While there are produces, whose syncs wait behind a step.
constexpr uint64_t yielding_step_bytes = 1 << 20;
/// A waiting move checks this often whether it was cancelled, or its rate has changed.
constexpr int64_t move_poll_ms = 100;

/// A quarter of a second's worth.
uint64_t move_step_bytes(int64_t bytes_per_s) {
    if (bytes_per_s <= 0) return max_move_step_bytes;
    return static_cast<uint64_t>(
        std::clamp(bytes_per_s / 4, min_move_step_bytes, max_move_step_bytes));
}

}  // namespace

struct DirMoves::Job {
    TopicPartition id;
    size_t to = 0;
    std::string name;
    base::InstantMs started_at = 0;
    std::shared_ptr<storage::FutureLog> future = nullptr;
    uint64_t log_bytes = 0;  // at the last step
    /// Appended since the move began, and not copied yet. It is not throttled, or a move that is
    /// slower than the producers would never end.
    uint64_t growth_bytes = 0;
};

DirMoves::DirMoves(io::Shards& shards, storage::Store& store, Partitions& partitions)
    : shards_(shards), store_(store), partitions_(partitions) {
    for (size_t i = 0; i < shards.count(); ++i) locals_.push_back(std::make_unique<Local>());
}

DirMoves::~DirMoves() = default;

DirMoves::Local& DirMoves::local(const TopicPartition& id) const {
    const io::Shard& shard = partitions_.home(id);
    CHECK(shard.here());
    return *locals_[shard.index()];
}

void DirMoves::request(const TopicPartition& id, size_t log_dir) {
    // A store failure already terminates the process.
    storage::pin_log_dir(store_, id, partitions_.log_dirs()[log_dir]).IgnoreError();
    local(id).pinned.insert(id);
    if (partitions_.log_dir_of(id) == log_dir) local(id).pending.erase(id);
    else add(id, log_dir, "AlterReplicaLogDirs");
}

void DirMoves::propose(const dir_plan::Move& move, std::string reason) {
    if (partitions_.log_dir_of(move.id) != move.from || local(move.id).pending.contains(move.id))
        return;
    if (is_pinned(move.id) && move.reason != dir_plan::Reason::cordoned) return;
    unpin(move.id);
    add(move.id, move.to, std::move(reason));
}

void DirMoves::add(const TopicPartition& id, size_t to, std::string reason) {
    auto& pending = local(id).pending;
    if (const auto known = pending.find(id); known != pending.end() && known->second.to == to)
        return;
    pending.insert_or_assign(id, Pending{to, std::move(reason)});
    shards_.at(0).post([this, id] { enqueue(id); });
}

void DirMoves::unpin(const TopicPartition& id) {
    if (local(id).pinned.erase(id) > 0)
        storage::pin_log_dir(store_, id, std::nullopt).IgnoreError();
}

void DirMoves::forget(const TopicPartition& id) {
    local(id).pending.erase(id);
    local(id).pinned.erase(id);
}

bool DirMoves::is_pinned(const TopicPartition& id) const { return local(id).pinned.contains(id); }

std::vector<Partitions::Usage> DirMoves::future_usage(const io::Shard& shard) const {
    std::vector<Partitions::Usage> out;
    for (const auto& [id, move] : locals_[shard.index()]->pending) {
        const auto found = partitions_.find(id);
        if (!found.ok()) continue;
        const storage::Log& log = (*found)->log();
        const auto lag = log.end() - std::clamp(move.copied_end, log.start(), log.end());
        out.push_back({.id = id, .log_dir = move.to, .bytes = move.copied_bytes, .lag = lag});
    }
    return out;
}

void DirMoves::stop(const io::Shard& shard) { *locals_[shard.index()] = {.stopped = true}; }

void DirMoves::when_idle(base::Function<void()> then) {
    if (running_) on_idle_ = std::move(then);
    else then();
}

void DirMoves::enqueue(const TopicPartition& id) {
    if (queued_.insert(id).second) queue_.push_back(id);
    if (!running_) run_next();
}

void DirMoves::run_next() {
    running_ = !queue_.empty();
    if (!running_) {
        if (on_idle_) std::exchange(on_idle_, nullptr)();
        return;
    }
    const TopicPartition id = queue_.front();
    queue_.pop_front();
    queued_.erase(id);
    partitions_.home(id).post([this, id] { begin(id); });
}

void DirMoves::begin(const TopicPartition& id) {
    const auto pending = local(id).pending.find(id);
    const auto found = partitions_.find(id);
    if (pending == local(id).pending.end() || !found.ok())
        return shards_.at(0).post([this] { run_next(); });
    const storage::Log& log = (*found)->log();
    const auto job =
        std::make_shared<Job>(Job{id, pending->second.to, log.name(), (*found)->shard().now()});
    const auto& paths = partitions_.log_dirs();
    spdlog::info("[{}] moving {} bytes from log directory {} to {}: {}", job->name,
                 log.size_bytes(), paths[*partitions_.log_dir_of(id)], paths[job->to],
                 pending->second.reason);
    if (resume(job) == nullptr) return;
    auto future = partitions_.begin_move(id, job->to);
    if (!future.ok()) return fail(job, future.status());
    job->future = *std::move(future);
    job->log_bytes = job->future->missing_bytes();
    step(job);
}

Partition* DirMoves::resume(const JobPtr& job) {
    Local& here = local(job->id);
    if (here.stopped) return nullptr;
    const auto pending = here.pending.find(job->id);
    const auto found = partitions_.find(job->id);
    if (pending == here.pending.end() || pending->second.to != job->to || !found.ok()) {
        spdlog::info("[{}] move to log directory {} cancelled", job->name,
                     partitions_.log_dirs()[job->to]);
        end(job);
        return nullptr;
    }
    base::Status usable = partitions_.check_move(job->id, job->to);
    if (usable.ok() && job->future) usable = (*found)->log().move().update(*job->future);
    if (!usable.ok()) {
        fail(job, usable);
        return nullptr;
    }
    if (job->future) {
        pending->second.copied_bytes = job->future->copied_bytes();
        pending->second.copied_end = job->future->end();
    }
    return *found;
}

void DirMoves::step(const JobPtr& job) {
    if (resume(job) == nullptr) return;
    io::Shard& shard = partitions_.home(job->id);
    const uint64_t log_bytes = job->future->copied_bytes() + job->future->missing_bytes();
    job->growth_bytes += log_bytes - std::min(log_bytes, job->log_bytes);
    job->log_bytes = log_bytes;
    throttle_.set_rate(is_pinned(job->id) ? bytes_per_s_ : balancer_bytes_per_s_, shard.now());
    if (const auto wait_ms = throttle_.wait_ms(shard.now()); wait_ms > 0)
        return step_later(job, std::min(wait_ms, move_poll_ms));
    uint64_t step_bytes = move_step_bytes(throttle_.rate());
    if (partitions_.background().bytes_per_s())
        step_bytes = std::min(step_bytes, yielding_step_bytes);
    const uint64_t max_bytes =
        std::min<uint64_t>(step_bytes + job->growth_bytes, max_move_step_bytes);
    shards_.block([this, job, &shard, max_bytes] {
        shard.post([this, job, bytes = copy(*job, max_bytes)] { on_copied(job, bytes); });
    });
}

void DirMoves::step_later(const JobPtr& job, int64_t delay_ms) {
    local(job->id).timer =
        partitions_.home(job->id).after(std::chrono::milliseconds(delay_ms), [this, job] {
            const auto spent = std::move(local(job->id).timer);
            step(job);
        });
}

base::Result<uint64_t> DirMoves::copy(const Job& job, uint64_t max_bytes) const {
    const uint64_t missing = job.future->missing_bytes();
    const auto free = partitions_.free_bytes(job.to);
    const uint64_t reserve = partitions_.reserve_bytes();
    if (free.ok() && *free < missing + reserve)
        return base::exhausted(absl::StrCat(missing, " bytes are left to copy, but only ", *free,
                                            " are free, storage.reserve.bytes=", reserve));
    return job.future->copy(max_bytes);
}

void DirMoves::on_copied(const JobPtr& job, const base::Result<uint64_t>& bytes) {
    Partition* partition = resume(job);
    if (partition == nullptr) return;
    if (!bytes.ok()) return fail(job, bytes.status());
    const uint64_t unthrottled = std::min(*bytes, job->growth_bytes);
    job->growth_bytes -= unthrottled;
    const auto now = partition->shard().now();
    throttle_.spend(static_cast<int64_t>(*bytes - unthrottled), now);
    const auto pause_ms = partitions_.background().spend(*bytes - unthrottled, now) - now;
    if (!job->future->caught_up()) return pause_ms > 0 ? step_later(job, pause_ms) : step(job);
    partition->after_sync([this, job] { try_switch(job); });
}

void DirMoves::try_switch(const JobPtr& job) {
    Partition* partition = resume(job);
    if (partition == nullptr) return;
    const auto switched = partitions_.finish_move(job->id, job->to, *job->future);
    if (!switched.ok()) return fail(job, switched.status());
    if (!*switched) return step_later(job, move_poll_ms);
    spdlog::info("[{}] moved to log directory {}: {} bytes, {} ms", job->name,
                 partitions_.log_dirs()[job->to], partition->log().size_bytes(),
                 partition->shard().now() - job->started_at);
    local(job->id).pending.erase(job->id);
    end(job);
}

void DirMoves::fail(const JobPtr& job, const base::Status& why) {
    spdlog::error("[{}] move to log directory {} failed: {}", job->name,
                  partitions_.log_dirs()[job->to], base::message(why));
    local(job->id).pending.erase(job->id);
    unpin(job->id);
    end(job);
}

/// The next move waits for the clean-up, as it may use the same directory name.
void DirMoves::end(const JobPtr& job) {
    shards_.block([this, job] {
        const auto future = std::move(job->future);
        if (const auto removed = future ? future->clean_up() : base::ok(); !removed.ok())
            spdlog::warn("[{}] failed to remove the unused copy, the next start retries: {}",
                         job->name, base::message(removed));
        shards_.at(0).post([this] { run_next(); });
    });
}

}  // namespace replication
