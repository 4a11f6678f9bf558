// Its life, and what follows from the metadata and from what its peers say.
#include "replication/partition.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "common/base/check.h"
#include "common/io/trusted_clock.h"
#include "replication/peer_activity.h"
#include "spdlog/spdlog.h"

namespace replication {

using base::BrokerId;
using base::Offset;
using kafka::Error;
using kafka::ErrorCode;

namespace {

/// What is not urgent is seen to after so many, such as memory that can be given back.
constexpr uint8_t most_ticks_at_rest = 15;

}  // namespace

Partition::Partition(std::unique_ptr<storage::Log> log, io::Shards& shards, io::Shard& shard,
                     const Identity& identity, const Options& options, Exchange& exchange,
                     Proposals& proposals, std::shared_ptr<LogDir> dir)
    : id_(identity.id),
      log_(std::move(log)),
      tier_({id_, identity.self.id, *log_, replica_, failure_, suspect_}),
      view_(*log_, tier_),
      shard_(shard),
      options_(options),
      exchange_(exchange),
      proposals_(proposals),
      peer_activity_(identity.peer_activity),
      dir_(std::move(dir)),
      session_(identity.session_end),
      replica_(identity.self, replica_options(options), view_, log_->stored_high_watermark()),
      alive_(std::make_shared<Partition*>(this)),
      syncer_(
          id_, *log_, delayed_.produces, shards, shard, alive_,
          [this](const base::Status& status) { synced(status); }, [this] { start_synced(); }) {
    syncer_.set_dir(dir_.get());
    syncer_.set_write_caching(options.write_caching);
    if (log_->repair().last_damaged())
        (void)replica_.set_damaged(true, shard_.now());  // it has no role yet
}

Partition::~Partition() = default;

replica::Options Partition::replica_options(const Options& options) {
    return {.durable = !options.write_caching,
            .lag_max_ms = options.lag_max_ms,
            .slow_ms = options.slow_ms};
}

void Partition::assign(const replica::Assignment& to) {
    CHECK(shard_.here());
    assign_copy(to.copy);
    undelete_epoch_ = to.undelete_epoch;
    is_reassigning_ = to.is_reassigning;
    tier_.assign(to);
    carry_out(replica_.assign(to, shard_.now()));
    follow_tier();
    if (!log_->incomplete() || !replica_.log_is_complete() || !writable()) return;
    log_->mark_complete();
    note(log_->health());
}

void Partition::assign_after_handover(const replica::Assignment& next, base::InstantMs deadline,
                                      base::Function<void()> done) {
    CHECK(shard_.here() && !handover_.in_progress());
    if (!replica_.awaits_handover(next, answered_)) {
        assign(next);
        return done();
    }
    const auto apply = [this](const replica::Assignment& to) { assign(to); };
    handover_.begin(shard_, replica_, events(), next, deadline, apply, std::move(done));
}

void Partition::registered(int64_t broker_epoch) {
    CHECK(shard_.here());
    carry_out(replica_.registered(broker_epoch));
}

void Partition::answered(uint64_t proposal, replica::Answer answer) {
    CHECK(shard_.here());
    carry_out(replica_.answered(proposal, answer, shard_.now()));
}

void Partition::set_config(const storage::LogConfig& config, const Options& options) {
    CHECK(shard_.here());
    options_ = options;
    log_->set_config(config);
    syncer_.set_write_caching(options.write_caching);
    syncer_.schedule();
    carry_out(replica_.set_options(replica_options(options), shard_.now()));
}

void Partition::set_in_session(bool in_session) {
    CHECK(shard_.here());
    session_.set_active(in_session, shard_.now());
    probe_followers();
    turn_away_if_deposed();
    delayed_.set_served(served());
}

void Partition::probe_followers() {
    if (!session_.needs_probes(replica_, shard_.now())) return;
    replica_.probe_followers(shard_.now());
    exchange_.grown(id_);
}

/// What waits may wait for ever, and its client with it.
void Partition::turn_away_if_deposed() {
    const bool demoted = is_demoted();
    if (!demoted && !cut_off()) return;
    Ready ready;
    delayed_.fail_all(ErrorCode::not_leader_or_follower,
                      demoted ? "this leader has resigned because it is slow"
                              : "this broker has lost its session with the controller",
                      ready);
    ready.run();
}

void Partition::receive(const replica::Message& message) {
    CHECK(shard_.here());
    const auto now = shard_.now();
    carry_out(std::visit(
        [&](const auto& m) {
            using Kind = std::decay_t<decltype(m)>;
            if constexpr (std::is_same_v<Kind, replica::Attach>) return replica_.attach(m, now);
            else if constexpr (std::is_same_v<Kind, replica::AttachReply>)
                return replica_.attach_answered(m, now);
            else return replica_.acknowledged(m, now);
        },
        message));
}

void Partition::receive(const replica::Offer& offer, base::View batches) {
    CHECK(shard_.here());
    if (retries_.is_append_postponed()) return;
    const auto effects = replica_.offered(offer, shard_.now());
    carry_out(effects);
    if (!effects.append || !health().ok()) return;
    if (!batches.empty()) {
        base::Status done = take_room(batches.size());
        if (done.ok()) done = log_->append_replicated(batches, offer.epoch, io::wall_clock());
        if (!done.ok()) {
            if (!log_->health().ok()) return note(log_->health());
            if (dir_ && absl::IsResourceExhausted(done)) dir_->tell_refused(done);
            else if (retries_.set_appends_fail(true))
                spdlog::error("{} failed to append replicated records at offset {}, retrying: {}",
                              label(), offer.from, base::message(done));
            retries_.postpone_append(shard_.now());
            return;
        }
        syncer_.add_unsynced(batches.size());
        if (peer_activity_) peer_activity_->bytes_from[replica_.row().leader] += batches.size();
        if (retries_.set_appends_fail(false))
            spdlog::info("{} appending replicated records again", label());
    }
    carry_out(replica_.taken(offer));
    syncer_.schedule();
}

void Partition::follower_lost(BrokerId id) {
    CHECK(shard_.here());
    carry_out(replica_.follower_lost(id));
}

void Partition::leader_lost() {
    CHECK(shard_.here());
    carry_out(replica_.leader_lost(shard_.now()));
}

void Partition::set_archive(std::shared_ptr<set_aside::Archive> archive) {
    set_aside_.set_archive(std::move(archive));
}

void Partition::tick() {
    CHECK(shard_.here());
    if (ticks_at_rest_ > 0 && undisturbed()) {
        --ticks_at_rest_;
        return;
    }
    const bool was_undisturbed = undisturbed();  // first: other threads change it
    if (retries_.pop_append(shard_.now())) leader_lost();
    if (retries_.pop_cut(shard_.now())) carry_out(replica_.cut_done(shard_.now()));
    producer_order_.expire(shard_.now());
    look_if_fit();
    if (dir_ && !options_.uses_reserve)
        carry_out(replica_.set_full(dir_->full() && !follows_to_free_space(), shard_.now()));
    if (dir_ && dir_->full() && writable()) {
        // While too few replicas have room, a restart could not find the high watermark again, and
        // neither consumers nor retention would get past the stored one.
        checkpoints_.skip_interval();
        checkpoint(io::trusted_clock());
    }
    carry_out(replica_.tick(shard_.now()));
    if (peer_activity_)
        for (const auto& [follower, lag_ms] : replica_.trailing_followers(shard_.now()))
            peer_activity_->trailing[follower].add({lag_ms, shard_.now()});
    probe_followers();
    turn_away_if_deposed();
    delayed_.set_served(served());
    tell_compacted();
    const bool rests = was_undisturbed && !retries_.any_postponed() && replica_.at_rest();
    ticks_at_rest_ = rests ? most_ticks_at_rest : 0;
}

/// By what no event tells of: the session may end by the clock, and the directory is shared.
bool Partition::undisturbed() const {
    return in_session() &&
           !(dir_ && (dir_->fenced() || dir_->full() || dir_->speed() != LogDir::Speed::normal));
}

void Partition::log_compacted() {
    CHECK(shard_.here());
    note(log_->health());
    start_moved();
}

/// Followers hear it with the next records; where none come, now.
void Partition::tell_compacted() {
    if (!has_followers()) return;
    const Offset compacted = replica_.compacted();
    if (std::exchange(told_compacted_, compacted) != compacted) exchange_.grown(id_);
}

void Partition::suspect(Offset offset) const {
    if (suspect_) suspect_(offset);
}

bool Partition::roll() {
    CHECK(shard_.here());
    if (!writable()) return false;
    const auto rolled = log_->roll(io::wall_clock());
    note_maintenance(rolled);
    return rolled.ok();
}

/// What it has may be read, or most of it, so it leads on where nobody else can.
void Partition::look_if_fit() {
    CHECK(shard_.here());
    if (dir_) {
        carry_out(replica_.set_fit(dir_->usable(), shard_.now()));
        // With write.caching no acknowledgement waits for the disk.
        const auto speed = dir_->speed();
        const bool slow = speed == LogDir::Speed::demoted ||
                          (speed != LogDir::Speed::normal && !options_.write_caching);
        carry_out(replica_.set_slow(slow, shard_.now()));
    }
    carry_out(replica_.set_damaged(log_->repair().last_damaged().has_value(), shard_.now()));
}

void Partition::carry_out(const replica::Effects& e) {
    ticks_at_rest_ = 0;
    if (handover_.in_progress()) handover_.poll(answered_);
    if (!failure_.ok()) return tell(e);
    Ready ready;
    if (e.role_changed) change_role(e, ready);
    if (!e.isr_changes.empty()) events().log_isr(e.isr_changes);
    if (e.too_few_in_sync)
        delayed_.fail_all(ErrorCode::not_enough_replicas_after_append,
                          "fewer in-sync replicas than min.insync.replicas", ready);
    const bool is_cut = e.cut && cut(*e.cut);
    if (e.start) {
        CHECK(!leading()) << label() << " takes its log start from a peer, though it leads";
        note(log_->advance_start_unsynced(*e.start));
        start_moved();
    }
    if (e.purged) {
        note_maintenance(log_->compaction().raise_purged(*e.purged));
        if (has_followers()) exchange_.grown(id_);
    }
    if (!health().ok()) return ready.run();
    if (e.high_watermark) {
        // Only records that are safe on this replica are acknowledged or shown to consumers.
        const Offset safe_end = options_.write_caching ? log_->end() : log_->synced();
        CHECK(*e.high_watermark <= safe_end)
            << label() << " high watermark " << *e.high_watermark << " is past " << safe_end;
        delayed_.produces.complete_through(*e.high_watermark - 1, ready.writes);
        delayed_.fetches.wake_uncommitted(*e.high_watermark, ready.fetches);
        if (has_followers()) exchange_.grown(id_);
    }
    if (!delayed_.deletions.empty())
        delayed_.deletions.complete_through(replica_.low_watermark(), ready.writes);
    // It moves with the high watermark or the start of the log, but not with each.
    if (delayed_.fetches.has_committed())
        delayed_.fetches.wake_committed(last_stable_offset(), ready.fetches);
    tell(e);
    if (is_cut) carry_out(replica_.cut_done(shard_.now()));
    ready.run();
    delayed_.set_served(served());
}

/// What others are to know.
void Partition::tell(const replica::Effects& e) {
    if (e.propose) {
        events().log_proposal(*e.propose);
        proposals_.propose(id_, *e.propose);
    }
    if (e.report) {
        if (e.report->kind == replica::Report::offline && health().ok())
            spdlog::error("{} corrupt log: it ends in leader epoch {}, which has not begun yet",
                          label(), log_->last_epoch());
        proposals_.report(id_, *e.report);
    }
    for (const BrokerId follower : e.detached) exchange_.detach(id_, follower);
    if (e.role_changed) {
        // The followers learn that this leader's epoch has no more records.
        for (const BrokerId follower : e.detached)
            exchange_.send(id_, follower,
                           replica::AttachReply{.epoch = leader_epoch(), .outcome = {}});
    }
    for (const auto& out : e.send) {
        if (const auto* reply = std::get_if<replica::AttachReply>(&out.message))
            events().log_reply(out.to, *reply);
        exchange_.send(id_, out.to, out.message);
    }
}

void Partition::change_role(const replica::Effects& e, Ready& ready) {
    retries_.cancel_all();
    set_aside_.cancel();
    producer_order_.follow_role(replica_, shard_.now());
    if (leading()) {
        note(log_->begin_epoch(leader_epoch()));
        abort_transactions_before_undeletion();
        delayed_.fetches.wake_all(ready.fetches);
    } else {
        answered_ = 0;
        delayed_.fail_all(ErrorCode::not_leader_or_follower,
                          "no longer the leader of this partition", ready);
    }
    tier_.follow_role();
    if (e.predecessor && e.predecessor->id != replica_.row().leader) exchange_.unfollow(id_);
    if (health().ok()) events().log_role(e.predecessor);
    syncer_.start();  // recovery may have left a tail that nothing has synced
}

/// Coordinators drop the markers of a deleted topic. Without its marker a transaction would hold
/// back the last stable offset forever, or take the outcome of the producer's next one.
void Partition::abort_transactions_before_undeletion() {
    if (undelete_epoch_ < 0 || !health().ok()) return;
    const Offset undeleted_at = log_->end_of_epoch(undelete_epoch_ - 1).end;
    if (log_->producers().first_open() >= undeleted_at) return;
    const storage::Producers open = log_->producers().with_open_transactions();
    for (const auto& [producer, state] : open.states()) {
        if (state.current_transaction_start >= undeleted_at) continue;
        const auto appended = log_->append_marker({producer, state.epoch, state.coordinator_epoch},
                                                  0, leader_epoch(), io::wall_clock());
        if (!appended.ok()) return note(base::unavailable(appended.error().message));
        spdlog::warn("{} aborted open transaction of producer {} from offset {}: topic undeleted",
                     label(), producer.value, state.current_transaction_start);
    }
}

void Partition::synced(const base::Status& status) {
    if (status.ok()) carry_out(replica_.log_moved(shard_.now()));
    else note(status);
}

/// Retention, a client or the leader has moved the start of the log.
void Partition::start_moved() {
    if (!health().ok()) return;
    carry_out(replica_.log_moved(shard_.now()));
    if (has_followers()) exchange_.grown(id_);
    syncer_.sync_start();
}

void Partition::start_synced() {
    note(log_->health());
    if (!health().ok()) return;
    carry_out(replica_.log_moved(shard_.now()));
    remove_deleted(io::trusted_clock());
}

/// Segments that can't be removed without a sync are removed after it.
void Partition::remove_deleted(base::TimestampMs now) {
    if (!writable()) return;
    const Offset limit = std::min(high_watermark(), log_->removable());
    if (!retention_paused_) note_maintenance(log_->remove_deleted(limit, now).status());
    syncer_.sync_start();
}

/// What is deleted in the tier is deleted in the log, too.
void Partition::follow_tier() {
    tier_.follow_role();
    const Offset start = std::min(tier_.committed().start, log_->end());
    if (!leading() || start <= log_->start() || !writable()) return;
    note(log_->advance_start_unsynced(start));
    start_moved();
}

base::Status Partition::health() const { return failure_.ok() ? log_->health() : failure_; }

void Partition::note(const base::Status& status) {
    if (status.ok() || !failure_.ok()) return;
    failure_ = status;
    syncer_.fail();
    ticks_at_rest_ = 0;
    spdlog::error("{} log failed, partition offline: {}", label(), base::message(status));
    Ready ready;
    delayed_.fail_all(ErrorCode::kafka_storage_error, base::message(status), ready);
    tell(replica_.log_failed(shard_.now()));
    ready.run();
}

/// In a fenced directory the next write may well fail, and then not even reading goes on. In a
/// stalled one it may block the shard.
bool Partition::writable() const { return health().ok() && (!dir_ || dir_->usable()); }

void Partition::note_maintenance(const base::Status& status) {
    if (dir_ && absl::IsResourceExhausted(status)) dir_->tell_refused(status);
    else if (!status.ok())
        spdlog::warn("{} log maintenance failed: {}", label(), base::message(status));
    if (!log_->health().ok()) note(log_->health());
}

void Partition::maintain(base::TimestampMs now) {
    CHECK(shard_.here());
    retention_awaits_ = -1;
    if (dir_ && dir_->full()) free_space(now);
    remove_deleted(now);
    if (!writable()) return;
    note_maintenance(log_->maintain(now));
    if (writable()) checkpoint(now);
    if (!writable()) return;
    tier_.follow_role();
    if (tier_.needs_roll(now)) roll();
    tier_.tick(now);
}

/// A full disk waits for neither the next retention check nor file.delete.delay.ms.
void Partition::free_space(base::TimestampMs now) {
    apply_retention(now);
    if (!writable()) return;
    log_->skip_delete_delay();
    retention_awaits_ = log_->expired_segment_end(now);
    // Newer records in the expired segment would keep it from being removed.
    if (follows_to_free_space() && retention_awaits_ == log_->end()) roll();
}

/// Retention removes only committed records. A full follower that stayed detached would never learn
/// that its last records are committed, and the leader may need it to commit them at all.
bool Partition::follows_to_free_space() const {
    return high_watermark() < retention_awaits_ && !leading();
}

void Partition::apply_retention(base::TimestampMs now) {
    CHECK(shard_.here());
    // A copy's segments end elsewhere than the source's, and could expire while those don't.
    const bool suspended = retention_paused_ || copy_.follows_source_start();
    const bool is_disk_full = dir_ && dir_->full();
    if (!writable() || (suspended && !is_disk_full)) return;
    const Offset start = log_->start();
    const Offset limit = tier_.retention_limit(options_.has_local_retention);
    // Retention removes only committed records, and of a tiered partition only uploaded ones.
    const base::Tier& tier = tier_.committed();
    CHECK(limit <= high_watermark()) << label() << " retention up to uncommitted offset " << limit;
    CHECK(limit <= tier.covered_end() || !(tier.has_records() || options_.has_local_retention))
        << label() << " retention up to " << limit << ", but the bucket ends at " << tier.end;
    // A full disk needs the space at once, even if the shard has to wait for syncs.
    note_maintenance(is_disk_full ? log_->apply_retention(limit, now).status()
                                  : log_->expire(limit, now));
    if (log_->start() != start) start_moved();
}

void Partition::resume_retention(base::TimestampMs now) {
    retention_paused_ = false;
    apply_retention(now);
}

void Partition::checkpoint(base::TimestampMs now) {
    const CheckpointSchedule::Offsets next{log_->start(), log_->synced(), high_watermark()};
    if (!checkpoints_.is_due(next, now)) return;
    const auto status = log_->checkpoint(next.high_watermark);
    if (!status.ok()) return note(status);
    checkpoints_.record(next, now);
}

base::Status Partition::close() {
    let_go();
    return close_log();
}

void Partition::abandon() { let_go(); }

void Partition::let_go() {
    CHECK(shard_.here());
    alive_.reset();
    tier_.close();
    handover_.cancel();
    syncer_.close();
    Ready ready;
    delayed_.fail_all(ErrorCode::not_leader_or_follower, "the partition is closing", ready);
    ready.run();
}

}  // namespace replication
