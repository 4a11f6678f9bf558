#include "coordination/partition_coordinator.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"
#include "spdlog/spdlog.h"

namespace coordination {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

constexpr milliseconds retry_after{5'000};
/// A replica that stopped is not told what becomes of it.
constexpr milliseconds look_again_after{500};
/// A follower need not have each record at once: it takes what comes meanwhile along.
constexpr milliseconds gather_for{50};
constexpr size_t max_replayed_in_a_turn = 1'000;  // records
/// Wakes only when the role or the health of the partition changes.
constexpr base::Offset never_there = std::numeric_limits<base::Offset>::max();

}  // namespace

PartitionCoordinator::PartitionCoordinator(const Kind& kind, int32_t index,
                                           std::unique_ptr<Journal> journal, io::Shards& shards,
                                           int32_t load_buffer_bytes)
    : kind_(kind),
      index_(index),
      journal_(std::move(journal)),
      shard_(journal_->shard()),
      shards_(shards),
      load_buffer_bytes_(static_cast<uint32_t>(load_buffer_bytes)) {}

PartitionCoordinator::~PartitionCoordinator() {
    CHECK(stage_ == Stage::stopped) << "stop() lets the journal go";
}

std::string PartitionCoordinator::label() const {
    return fmt::format("[{}-{} epoch {}]", kind_.topic, index_, journal_->epoch());
}

ErrorCode PartitionCoordinator::serving() const {
    switch (stage_) {
        case Stage::loading:
            return ErrorCode::coordinator_load_in_progress;
        // Java clients before 3.9 take 15 for final where they ask for positions; this they retry.
        case Stage::unreadable:
        case Stage::following:
        case Stage::stopped:
            return ErrorCode::not_coordinator;
        case Stage::serving:
            break;
    }
    if (!serves_on()) return ErrorCode::not_coordinator;
    return service_.resuming ? ErrorCode::coordinator_load_in_progress : ErrorCode::none;
}

bool PartitionCoordinator::replayed() const {
    // A follower of a busy log is always behind by what it gathers for its next read.
    constexpr base::Offset max_behind = 10'000;
    if (stage_ != Stage::following) return serving() == ErrorCode::none;
    return !damaged_ && !failing_ && journal_->high_watermark() - replayed_.next <= max_behind;
}

// --------------------------------------------------------------------------------------- roles

void PartitionCoordinator::start() { begin_anew(ErrorCode::not_coordinator); }

void PartitionCoordinator::lead(base::LeaderEpoch epoch) {
    if (stage_ == Stage::stopped) return;
    told_to_lead_ = epoch;
    damaged_ = false;
    if (stage_ == Stage::unreadable) stage_ = Stage::following;
    take_role();
    step();
}

void PartitionCoordinator::follow() {
    if (stage_ == Stage::stopped) return;
    told_to_lead_.reset();
    if (stage_ == Stage::serving) return step_down();
    stage_ = Stage::following;
    step();
}

void PartitionCoordinator::stop() {
    if (stage_ == Stage::stopped) return;
    stage_ = Stage::stopped;
    ++life_;
    if (watch_ != 0) journal_->unwatch(std::exchange(watch_, 0));
    timer_.reset();
    pause_.reset();
    forget(ErrorCode::not_coordinator);
}

bool PartitionCoordinator::leads() const {
    return told_to_lead_ && journal_->leading() && journal_->epoch() <= *told_to_lead_;
}

bool PartitionCoordinator::serves_on() const {
    return journal_->leading() && (kind_.spans_epochs || journal_->epoch() == load_epoch_);
}

/// The log's end is taken when it becomes the leader: records there that are not committed yet are
/// waited for, as they may become so.
void PartitionCoordinator::take_role() {
    if (stage_ == Stage::loading && !leads()) {
        stage_ = Stage::following;
        served_ = false;
    }
    if (stage_ != Stage::following && stage_ != Stage::loading) return;
    if (!leads()) return;
    if (stage_ == Stage::following) {
        damaged_ = false;
        load_began_ = shard_.now();
    } else if (journal_->epoch() == load_epoch_) {
        return;
    }
    stage_ = Stage::loading;
    load_epoch_ = journal_->epoch();
    load_end_ = journal_->end();
}

void PartitionCoordinator::begin_anew(ErrorCode why) {
    const auto life = ++life_;
    stage_ = Stage::following;
    timer_.reset();
    pause_.reset();
    if (watch_ != 0) journal_->unwatch(std::exchange(watch_, 0));
    service_ = {};
    replayed_ = {};
    replayed_.from = replayed_.next = journal_->start();
    replayed_.forgotten = journal_->forgotten().times;
    reading_ = damaged_ = false;
    take_role();
    forget(why);
    // Not from inside the call of the partition that brought this about.
    if (life == life_) step_soon();
}

void PartitionCoordinator::step_down() {
    served_ = false;
    begin_anew(ErrorCode::not_coordinator);
}

// -------------------------------------------------------------------------------------- replay

/// Whether compaction has removed tombstones, or ends of transactions, that were to be read yet.
bool PartitionCoordinator::overtaken() {
    const auto& [times, below] = journal_->forgotten();
    const bool more = std::exchange(replayed_.forgotten, times) != times;
    return more && replayed_.next > replayed_.from && replayed_.next < below;
}

/// Goes on with what is next in the role that it has now.
void PartitionCoordinator::step() {
    if (stage_ == Stage::stopped || stage_ == Stage::unreadable || reading_) return;
    pause_.reset();
    if (watch_ != 0) journal_->unwatch(std::exchange(watch_, 0));
    if (stage_ == Stage::serving) return serves_on() ? watch(never_there) : step_down();
    take_role();
    const auto start = journal_->start();
    // It goes back when an unclean election has cut off what was committed.
    const bool cut_off =
        replayed_.next > replayed_.from && journal_->high_watermark() < replayed_.next;
    if (cut_off || start > replayed_.next || start < replayed_.from || overtaken())
        return begin_anew(ErrorCode::not_coordinator);
    if (damaged_) return watch(never_there);
    if (stage_ == Stage::loading && replayed_.next >= load_end_) return begin_to_serve();
    read_on();
}

void PartitionCoordinator::step_soon() {
    soon([](PartitionCoordinator& c) { c.step(); });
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
    watch_ = journal_->watch(offset, [self = weak_from_this(), life = life_] {
        auto c = self.lock();
        if (!c || c->life_ != life || std::exchange(c->watch_, 0) == 0) return;
        c->woken();
    });
    if (watch_ == 0) pause(look_again_after);
}

/// Inside the call that moved the watermark or the role.
void PartitionCoordinator::woken() {
    if (stage_ == Stage::serving && !serves_on()) return step_down();
    if (stage_ == Stage::following) return pause(gather_for);
    step_soon();
}

/// A bounded chunk at a time.
void PartitionCoordinator::read_on() {
    auto range = journal_->read(replayed_.next, replayed_.epoch, load_buffer_bytes_);
    if (!range) {
        if (range.error().code == ErrorCode::not_leader_or_follower) return watch(never_there);
        if (range.error().code == ErrorCode::offset_out_of_range)
            return begin_anew(ErrorCode::not_coordinator);
        return failed(std::string(kafka::name(range.error().code)) + " " + range.error().message,
                      false);
    }
    if (range->slices.empty()) return watch(replayed_.next);
    if (range->next <= replayed_.next) return failed("a read that gives nothing", false);
    reading_ = true;
    shards_.block([self = weak_from_this(), life = life_, epoch = journal_->epoch(),
                   range = *std::move(range), excerpt = excerpt(), &shard = shard_]() mutable {
        auto extent = read(range, *excerpt);
        shard.post([self, life, epoch, excerpt = std::move(excerpt), extent = std::move(extent),
                    next = range.next]() mutable {
            if (auto c = self.lock(); c && c->life_ == life)
                c->take(std::move(excerpt), extent, epoch, next);
        });
    });
}

void PartitionCoordinator::take(std::unique_ptr<Excerpt> excerpt,
                                const base::Result<Extent>& extent, base::LeaderEpoch read_in,
                                base::Offset next) {
    reading_ = false;
    // A log that has taken another leader or start meanwhile may have cut off what was being read,
    // and put other records in its place.
    if (journal_->epoch() != read_in || journal_->start() > replayed_.next) return step();
    if (!extent.ok()) return failed(base::message(extent.status()), true);
    replayed_.next = next;
    replayed_.epoch = extent->epoch;
    replayed_.bytes += extent->bytes;
    failing_ = false;
    replay(std::move(excerpt));
}

/// Counts as reading: step() does nothing until all of it is replayed.
void PartitionCoordinator::replay(std::unique_ptr<Excerpt> excerpt) {
    reading_ = excerpt->replay(max_replayed_in_a_turn);
    if (!reading_) return step();
    soon([excerpt = std::move(excerpt)](PartitionCoordinator& c) mutable {
        c.replay(std::move(excerpt));
    });
}

void PartitionCoordinator::failed(const std::string& why, bool damaged) {
    if (!std::exchange(failing_, true) || told_to_lead_)
        spdlog::error("{} failed to load {} at offset {}, they are unavailable: {}", label(),
                      kind_.holds, replayed_.next, why);
    if (told_to_lead_) stage_ = Stage::unreadable;
    damaged_ = damaged;
    if (!damaged) return pause(retry_after);
    if (!told_to_lead_) watch(never_there);
}

void PartitionCoordinator::begin_to_serve() {
    stage_ = Stage::serving;
    watch(never_there);
    resume_from({.epoch = load_epoch_,
                 .bytes = replayed_.bytes,
                 .took = shard_.now() - load_began_,
                 .again = std::exchange(served_, true)},
                "");
}

}  // namespace coordination
