#include "services/coordination/partition_coordinator.h"

#include <limits>
#include <utility>

#include "common/base/check.h"
#include "spdlog/spdlog.h"
#include "storage/read_errors.h"

namespace coordination {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

constexpr milliseconds load_retry_delay{5'000};
/// A stopped replica gets no notifications, so it is polled.
constexpr milliseconds stopped_poll_interval{500};
/// A follower is in no hurry: it waits in order to read more records at a time.
constexpr milliseconds follower_read_delay{50};
constexpr size_t max_replayed_per_step = 1'000;  // records
/// A watch on this offset fires only when the partition's role or health changes.
constexpr base::Offset role_change_only = std::numeric_limits<base::Offset>::max();

}  // namespace

PartitionCoordinator::PartitionCoordinator(const Kind& kind, int32_t index,
                                           std::unique_ptr<CoordinatorLog> log, io::Shards& shards,
                                           int32_t load_buffer_bytes)
    : kind_(kind),
      index_(index),
      log_(std::move(log)),
      shard_(log_->shard()),
      shards_(shards),
      load_buffer_bytes_(static_cast<uint32_t>(load_buffer_bytes)) {}

PartitionCoordinator::~PartitionCoordinator() {
    CHECK(stage_ == Stage::stopped) << "stop() releases the log";
}

std::string PartitionCoordinator::label() const {
    return fmt::format("[{}-{} epoch {}]", kind_.topic, index_, log_->epoch());
}

ErrorCode PartitionCoordinator::serving() const {
    switch (stage_) {
        case Stage::loading:
            return ErrorCode::coordinator_load_in_progress;
        // Java clients before 3.9 treat `coordinator_not_available` as fatal when they fetch
        // offsets, but retry this error.
        case Stage::unreadable:
        case Stage::following:
        case Stage::stopped:
            return ErrorCode::not_coordinator;
        case Stage::serving:
            break;
    }
    if (!can_keep_serving()) return ErrorCode::not_coordinator;
    return serving_.resuming ? ErrorCode::coordinator_load_in_progress : ErrorCode::none;
}

bool PartitionCoordinator::replayed() const {
    // A follower of a busy log always lags by the records that accumulate between its reads.
    constexpr base::Offset max_behind = 10'000;
    if (stage_ != Stage::following) return serving() == ErrorCode::none;
    return !damaged_ && !failing_ && log_->high_watermark() - replayed_.next <= max_behind;
}

// --------------------------------------------------------------------------------------- roles

void PartitionCoordinator::start() { reload(ErrorCode::not_coordinator); }

void PartitionCoordinator::lead(base::LeaderEpoch epoch) {
    if (stage_ == Stage::stopped) return;
    assigned_epoch_ = epoch;
    damaged_ = false;
    if (stage_ == Stage::unreadable) stage_ = Stage::following;
    update_role();
    step();
}

void PartitionCoordinator::follow() {
    if (stage_ == Stage::stopped) return;
    assigned_epoch_.reset();
    if (stage_ == Stage::serving) return step_down();
    stage_ = Stage::following;
    step();
}

void PartitionCoordinator::stop() {
    if (stage_ == Stage::stopped) return;
    stage_ = Stage::stopped;
    ++incarnation_;
    if (watch_ != 0) log_->unwatch(std::exchange(watch_, 0));
    timer_.reset();
    pause_.reset();
    unload(ErrorCode::not_coordinator);
}

bool PartitionCoordinator::is_leader() const {
    return assigned_epoch_ && log_->leading() && log_->epoch() <= *assigned_epoch_;
}

bool PartitionCoordinator::can_keep_serving() const {
    return log_->leading() && (kind_.spans_epochs || log_->epoch() == load_epoch_);
}

/// Notes the log end offset on becoming leader. The load waits for uncommitted records below it,
/// because they may still be committed.
void PartitionCoordinator::update_role() {
    if (stage_ == Stage::loading && !is_leader()) {
        stage_ = Stage::following;
        served_ = false;
    }
    if (stage_ != Stage::following && stage_ != Stage::loading) return;
    if (!is_leader()) return;
    if (stage_ == Stage::following) {
        damaged_ = false;
        load_start_time_ = shard_.now();
    } else if (log_->epoch() == load_epoch_) {
        return;
    }
    stage_ = Stage::loading;
    load_epoch_ = log_->epoch();
    load_end_ = log_->end();
}

void PartitionCoordinator::reload(ErrorCode reason) {
    const auto started_in = ++incarnation_;
    stage_ = Stage::following;
    timer_.reset();
    pause_.reset();
    if (watch_ != 0) log_->unwatch(std::exchange(watch_, 0));
    serving_ = {};
    replayed_ = {};
    replayed_.from = replayed_.next = log_->start();
    replayed_.forgotten = log_->forgotten().times;
    reading_ = damaged_ = false;
    update_role();
    unload(reason);
    // Deferred, because this may be running inside a callback of the partition.
    if (started_in == incarnation_) step_soon();
}

void PartitionCoordinator::step_down() {
    served_ = false;
    reload(ErrorCode::not_coordinator);
}

// -------------------------------------------------------------------------------------- replay

/// Whether compaction has removed tombstones or transaction markers that were not yet replayed.
bool PartitionCoordinator::is_overtaken_by_compaction() {
    const auto& [times, below] = log_->forgotten();
    const bool more = std::exchange(replayed_.forgotten, times) != times;
    return more && replayed_.next > replayed_.from && replayed_.next < below;
}

/// Takes the next step for the current role.
void PartitionCoordinator::step() {
    if (stage_ == Stage::stopped || stage_ == Stage::unreadable || reading_) return;
    pause_.reset();
    if (watch_ != 0) log_->unwatch(std::exchange(watch_, 0));
    if (stage_ == Stage::serving) return can_keep_serving() ? watch(role_change_only) : step_down();
    update_role();
    const auto start = log_->start();
    // The high watermark moves back when an unclean election truncates committed records.
    const bool truncated =
        replayed_.next > replayed_.from && log_->high_watermark() < replayed_.next;
    if (truncated || start > replayed_.next || start < replayed_.from ||
        is_overtaken_by_compaction())
        return reload(ErrorCode::not_coordinator);
    if (damaged_) return watch(role_change_only);
    if (stage_ == Stage::loading && replayed_.next >= load_end_) return start_serving();
    read_next();
}

void PartitionCoordinator::step_soon() {
    defer([](PartitionCoordinator& c) { c.step(); });
}

void PartitionCoordinator::pause(milliseconds delay) {
    pause_ = shard_.after(delay, [self = weak_from_this()] {
        auto c = self.lock();
        if (!c) return;
        if (c->stage_ == Stage::unreadable) c->stage_ = Stage::following;
        c->step();
    });
}

void PartitionCoordinator::watch(base::Offset offset) {
    watch_ = log_->watch(offset, [self = weak_from_this(), started_in = incarnation_] {
        auto c = self.lock();
        if (!c || c->incarnation_ != started_in || std::exchange(c->watch_, 0) == 0) return;
        c->on_wake();
    });
    if (watch_ == 0) pause(stopped_poll_interval);
}

/// Runs inside the call that moved the high watermark or changed the role.
void PartitionCoordinator::on_wake() {
    if (stage_ == Stage::serving && !can_keep_serving()) return step_down();
    if (stage_ == Stage::following) return pause(follower_read_delay);
    step_soon();
}

/// Reads the next chunk of the log, of bounded size.
void PartitionCoordinator::read_next() {
    auto range = log_->read(replayed_.next, replayed_.epoch, load_buffer_bytes_);
    if (!range) {
        if (range.error().code == ErrorCode::not_leader_or_follower) return watch(role_change_only);
        if (range.error().code == ErrorCode::offset_out_of_range)
            return reload(ErrorCode::not_coordinator);
        return on_load_error(
            std::string(kafka::name(range.error().code)) + " " + range.error().message, false);
    }
    if (range->slices.empty()) return watch(replayed_.next);
    if (range->next <= replayed_.next) return on_load_error("a read that gives nothing", false);
    reading_ = true;
    shards_.block([self = weak_from_this(), started_in = incarnation_, epoch = log_->epoch(),
                   range = *std::move(range), buffer = new_replay_buffer(),
                   &shard = shard_]() mutable {
        auto extent = read(range, *buffer);
        shard.post([self, started_in, epoch, buffer = std::move(buffer), extent = std::move(extent),
                    next = range.next]() mutable {
            if (auto c = self.lock(); c && c->incarnation_ == started_in)
                c->on_read(std::move(buffer), extent, epoch, next);
        });
    });
}

void PartitionCoordinator::on_read(std::unique_ptr<ReplayBuffer> buffer,
                                   const base::Result<Extent>& extent, base::LeaderEpoch read_epoch,
                                   base::Offset next) {
    reading_ = false;
    // If the leader or the log start offset has changed meanwhile, the range that was read may have
    // been truncated and overwritten.
    if (log_->epoch() != read_epoch || log_->start() > replayed_.next) return step();
    if (!extent.ok())
        return on_load_error(base::message(extent.status()),
                             !storage::is_temporary(extent.status()));
    replayed_.next = next;
    replayed_.epoch = extent->epoch;
    replayed_.bytes += extent->bytes;
    failing_ = false;
    replay(std::move(buffer));
}

/// Keeps `reading_` set, so that step() does nothing until the whole buffer is replayed.
void PartitionCoordinator::replay(std::unique_ptr<ReplayBuffer> buffer) {
    reading_ = buffer->replay(max_replayed_per_step);
    if (!reading_) return step();
    defer([buffer = std::move(buffer)](PartitionCoordinator& c) mutable {
        c.replay(std::move(buffer));
    });
}

void PartitionCoordinator::on_load_error(const std::string& reason, bool damaged) {
    if (!std::exchange(failing_, true) || assigned_epoch_)
        spdlog::error("{} failed to load {} at offset {}, they are unavailable: {}", label(),
                      kind_.contents, replayed_.next, reason);
    if (assigned_epoch_) stage_ = Stage::unreadable;
    damaged_ = damaged;
    if (!damaged) return pause(load_retry_delay);
    if (!assigned_epoch_) watch(role_change_only);
}

void PartitionCoordinator::start_serving() {
    stage_ = Stage::serving;
    watch(role_change_only);
    resume_from({.epoch = load_epoch_,
                 .bytes = replayed_.bytes,
                 .duration_ms = shard_.now() - load_start_time_,
                 .is_reload = std::exchange(served_, true)},
                "");
}

}  // namespace coordination
