// What clients ask for, and what waits for the high watermark.
#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/check.h"
#include "replication/partition.h"
#include "spdlog/spdlog.h"

namespace replication {

using base::Offset;
using kafka::Error;
using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

/// Kafka responds at once for an only replica, so a timeout that is meant for followers must not
/// end the wait for its own sync.
constexpr milliseconds min_sync_timeout{30'000};
/// Longer than any sync of a disk that is well.
constexpr milliseconds settle_most{1000};
/// How often a request checks whether an unconfirmed leader is confirmed, or has a session again.
constexpr milliseconds confirmation_poll{20};

Error not_leading() {
    return {ErrorCode::not_leader_or_follower, "not the leader of this partition"};
}
Error too_early() {
    return {ErrorCode::not_enough_replicas,
            "the new leader waits for an earlier batch of this producer"};
}
Error failed(const base::Status& why) {
    return {ErrorCode::kafka_storage_error, base::message(why)};
}

}  // namespace

void Partition::append(const kafka::BatchBytes& batch, Acks acks, milliseconds timeout,
                       AppendDone done, storage::Sequences sequences, bool guards_order,
                       DelayedWrites::Time* synced_at) {
    CHECK(shard_.here());
    if (is_copy() && serving()) return done(copy_.read_only());
    if (handover_.in_progress() || is_demoted()) return done(not_leading());
    if (const auto refused = refuse(acks, batch.size())) return done(*refused);
    // With acks=1 the earlier ones may have been acknowledged and lost: they would not come again.
    // And where an unknown producer has to begin with 0, the log itself lets nothing overtake that.
    const bool may_wait =
        guards_order && acks == Acks::all && sequences == storage::Sequences::checked;
    const kafka::BatchView header(batch.front());
    if (may_wait && producer_order_.comes_too_early(header, *log_, shard_))
        return done(too_early());
    auto outcome = log_->append(batch, leader_epoch(), io::wall_clock(), sequences);
    if (may_wait &&
        producer_order_.has_overtaken(header.producer_id(), outcome, *log_, replica_, shard_))
        return done(too_early());
    if (outcome.ok()) traffic_.bytes_in += batch.size();
    if (outcome.ok() && !outcome->duplicate && has_followers()) exchange_.appended(id_, batch);
    appended(std::move(outcome), batch.size(), acks, timeout, std::move(done), synced_at);
}

void Partition::append_marker(const kafka::TransactionMarker& marker, int16_t transaction_version,
                              milliseconds timeout, AppendDone done) {
    CHECK(shard_.here());
    if (const auto refused = refuse(Acks::all, kafka::marker_batch_size)) return done(*refused);
    // A marker would take an offset of the source, and its coordinator retries errors forever.
    if (is_copy()) return done(storage::Appended{.duplicate = true});
    appended(log_->append_marker(marker, transaction_version, leader_epoch(), io::wall_clock()),
             kafka::marker_batch_size, Acks::all, timeout, std::move(done));
}

void Partition::appended(kafka::Outcome<storage::Appended> outcome, uint64_t bytes, Acks acks,
                         milliseconds timeout, AppendDone done, DelayedWrites::Time* synced_at) {
    if (!outcome.ok()) {
        note(log_->health());
        return done(outcome.error());
    }
    if (!outcome->duplicate) grew(bytes);
    if (acks == Acks::all && outcome->last >= high_watermark()) {
        if (synced_at != nullptr && !options_.write_caching && outcome->last >= log_->synced())
            *synced_at = DelayedWrites::Time::max();  // until the sync ends
        if (timeout <= milliseconds(0) && !has_followers()) timeout = min_sync_timeout;
        return delayed_.produces.add(*outcome, shard_, timeout, std::move(done), synced_at);
    }
    if (acks != Acks::all) answered_ = std::max(answered_, outcome->last + 1);
    done(*std::move(outcome));
}

/// This leader's log, by so many bytes. Followers are sent them while this disk syncs.
void Partition::grew(uint64_t bytes) {
    syncer_.add_unsynced(bytes);
    syncer_.schedule();
    if (has_followers()) exchange_.grown(id_);
    carry_out(replica_.log_moved(shard_.now()));
}

void Partition::settle(base::Function<void(bool)> then) {
    CHECK(shard_.here());
    probe_followers();
    settle_since(shard_.now(), std::move(then));
}

void Partition::settle_since(base::InstantMs asked_at, base::Function<void(bool)> then) {
    if (session_.needs_probes(replica_, shard_.now()) && !replica_.is_confirmed_since(asked_at)) {
        if (shard_.now() - asked_at >= settle_most.count()) return then(false);
        // Waits for no offset, so that only the timeout or the loss of leadership ends it.
        return delayed_.produces.add(
            {.last = std::numeric_limits<Offset>::max()}, shard_, confirmation_poll,
            [this, asked_at, then = std::move(then)](const auto& outcome) mutable {
                if (outcome.error().code != ErrorCode::request_timed_out) return then(false);
                settle_since(asked_at, std::move(then));
            });
    }
    if (settled()) return then(true);
    delayed_.produces.add(
        {.last = answered_ - 1}, shard_, settle_most,
        [then = std::move(then)](const auto& outcome) mutable { then(outcome.ok()); });
}

std::optional<Error> Partition::refuse(Acks acks, uint64_t bytes) {
    if (const auto status = health(); !status.ok()) return failed(status);
    if (!serving()) return not_leading();
    if (acks == Acks::all && !replica_.enough_in_sync()) {
        return Error{ErrorCode::not_enough_replicas,
                     "fewer in-sync replicas than min.insync.replicas"};
    }
    if (const auto status = take_room(bytes); !status.ok()) return failed(status);
    return std::nullopt;
}

base::Status Partition::take_room(uint64_t bytes) {
    if (!dir_) return base::ok();
    if (!dir_->usable()) return dir_->why_unusable();
    // The other half remains for the metadata log and the internal topics.
    const uint64_t overdraft = follows_to_free_space() ? dir_->reserve_bytes() / 2 : 0;
    if (options_.uses_reserve || dir_->take(bytes, shard_.now(), overdraft)) return base::ok();
    return absl::ResourceExhaustedError(absl::StrCat(
        "log directory ", dir_->path(), " has no more than storage.reserve.bytes free"));
}

kafka::Outcome<Partition::Read> Partition::read(const ReadFrom& from) const {
    if (const auto status = health(); !status.ok()) return failed(status);
    if (!serving() && !(from.from_follower && replica_.following())) return not_leading();
    if (from.current_epoch >= 0 && from.current_epoch != leader_epoch()) {
        return from.current_epoch < leader_epoch()
                   ? Error{ErrorCode::fenced_leader_epoch, "the request's leader epoch is older"}
                   : Error{ErrorCode::unknown_leader_epoch, "the request's leader epoch is newer"};
    }
    // A follower may not know yet that the tier has the offset.
    if (tier_.is_enabled() && !leading() && from.offset < log_->start()) return not_leading();
    const Error out_of_range = not_in_log(from.offset);
    if (from.offset < tier_.start()) return out_of_range;
    Read read{.records = {},
              .high_watermark = high_watermark(),
              .last_stable_offset = last_stable_offset(),
              .log_start = tier_.start(),
              .diverging = std::nullopt,
              .aborted = {},
              .dir = log_dir()};
    read.records.next = from.offset;
    if (from.last_fetched_epoch >= 0) {
        const auto known = log_->end_of_epoch(from.last_fetched_epoch);
        if (known.epoch < 0 || known.end < 0) return out_of_range;
        if (known.epoch < from.last_fetched_epoch || known.end < from.offset) {
            read.diverging = known;
            return read;
        }
    }
    if (from.offset > log_->end()) return out_of_range;
    const Offset end = from.committed ? read.last_stable_offset : read.high_watermark;
    if (from.offset >= end) return read;
    auto records = read_records(from, end);
    if (!records) return records.error();
    read.records = *std::move(records);
    traffic_.bytes_out += read.records.bytes;
    if (from.committed)
        read.aborted = tier_.has_only(from.offset) ? tier_.aborted(from.offset, read.records.next)
                                                   : log_->aborted(from.offset, read.records.next);
    return read;
}

/// Some clients go on behind the last record that they have got: given only what compaction has
/// left of removed ones, they would ask for the same for ever.
kafka::Outcome<storage::LogRead> Partition::read_records(const ReadFrom& from, Offset limit) const {
    if (tier_.has_only(from.offset))
        return tier_.read(from.offset, limit, from.max_bytes, from.at_least_one);
    auto records = read_log(from.offset, limit, from.max_bytes, from.at_least_one);
    if (!records || records->has_record) return records;
    const auto next = log_->find_record(from.offset, limit);
    records = read_log(next.from, limit, from.max_bytes, from.at_least_one);
    if (records) records->has_record = next.found;
    return records;
}

kafka::Outcome<storage::LogRead> Partition::held(Offset from, uint32_t max_bytes) const {
    CHECK(shard_.here());
    if (const auto status = health(); !status.ok()) return failed(status);
    if (from < log_->start() || from >= log_->end()) return not_in_log(from);
    return read_log(from, log_->end(), max_bytes, true);
}

Error Partition::not_in_log(Offset offset) const {
    return {ErrorCode::offset_out_of_range,
            absl::StrCat("offset ", offset, " is not in ", tier_.start(), "..", log_->end())};
}

kafka::Outcome<storage::LogRead> Partition::read_log(Offset from, Offset limit, uint32_t max_bytes,
                                                     bool at_least_one) const {
    auto records = log_->read(from, limit, max_bytes, at_least_one);
    if (absl::IsDataLoss(records.status())) {
        suspect(from);
        // Java's consumer retries 56 and gives up at 2: that is for what nobody else can repair.
        const bool repairable = replica_.row().replicas.size() > 1;
        return Error{repairable ? ErrorCode::kafka_storage_error : ErrorCode::corrupt_message,
                     base::message(records.status())};
    }
    if (absl::IsUnavailable(records.status())) read_failed(from, records.status());
    if (!records.ok()) return failed(records.status());
    return *std::move(records);
}

/// After an I/O error. A closed segment can be repaired; without the active one the log has failed.
void Partition::read_failed(Offset from, const base::Status& why) const {
    if (log_->repair().closed_segment(from, high_watermark())) return suspect(from);
    shard_.post([weak = std::weak_ptr(alive_), why] {
        if (const auto alive = weak.lock()) (*alive)->note(why);
    });
}

uint64_t Partition::watch(Offset offset, base::Function<void()> wake, bool committed) {
    if (served()) return await(offset, std::move(wake), committed);
    wake();
    return 0;
}

uint64_t Partition::await(Offset offset, base::Function<void()> wake, bool committed) {
    CHECK(shard_.here());
    if (offset < readable_end(committed) || !health().ok()) {
        wake();
        return 0;
    }
    return delayed_.fetches.add(offset, std::move(wake), committed);
}

void Partition::unwatch(uint64_t key) {
    CHECK(shard_.here());
    delayed_.fetches.cancel(key);
}

void Partition::delete_records(Offset offset, milliseconds timeout, DeleteDone done) {
    // What was acknowledged a moment ago may be deleted as well.
    if (offset == -1 || offset > high_watermark())
        return settle([this, offset, timeout, done = std::move(done)](bool) mutable {
            delete_settled(offset, timeout, std::move(done));
        });
    delete_settled(offset, timeout, std::move(done));
}

void Partition::delete_settled(Offset offset, milliseconds timeout, DeleteDone done) {
    if (!alive_) return done(not_leading());  // closing: nobody would answer what waits from now on
    if (offset == -1) offset = high_watermark();
    if (serving() && offset <= high_watermark() && tier_.needs_commit(offset))
        return tier_.commit_start(
            offset, [this, offset, timeout, done = std::move(done)](const auto& error) mutable {
                if (error) return done(*error);
                spdlog::info("{} log start offset moved to {}: DeleteRecords", label(), offset);
                delete_settled(offset, timeout, std::move(done));
            });
    const auto start = move_start(offset);
    if (!start.ok() || *start <= replica_.low_watermark()) return done(start);
    if (!has_followers()) timeout = std::max(timeout, min_sync_timeout);
    delayed_.deletions.add({.first = *start, .last = *start}, shard_, timeout,
                           [done = std::move(done)](const auto& outcome) mutable {
                               if (outcome.ok()) done(outcome->first);
                               else done(outcome.error());
                           });
}

kafka::Outcome<Offset> Partition::move_start(Offset offset) {
    CHECK(shard_.here());
    if (const auto status = health(); !status.ok()) return failed(status);
    if (!serving()) return not_leading();
    if (is_copy()) return copy_.read_only();
    if (offset < 0 || offset > high_watermark()) {
        return Error{ErrorCode::offset_out_of_range,
                     absl::StrCat("only records below ", high_watermark(), " can be deleted")};
    }
    const Offset start = log_->start();
    if (offset <= start) return tier_.start();
    if (const auto status = log_->advance_start_unsynced(offset); !status.ok()) {
        note(status);
        return failed(status);
    }
    spdlog::info("{} log start offset moved from {} to {}: DeleteRecords", label(), start, offset);
    start_moved();
    return log_->start();
}

}  // namespace replication
