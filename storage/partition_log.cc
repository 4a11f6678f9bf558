#include "storage/partition_log.h"

#include <absl/container/flat_hash_set.h>

#include <algorithm>
#include <limits>

#include "common/base/contains.h"
#include "storage/claims.h"
#include "storage/cleaner/gap.h"
#include "storage/journal/journal.h"

namespace storage {

namespace {

kafka::Error storage_error(const base::Status& why) {
    return {kafka::ErrorCode::kafka_storage_error, base::message(why)};
}

kafka::Error too_large(kafka::ErrorCode code, size_t size, uint64_t most) {
    return {code, "batch of " + std::to_string(size) + " bytes exceeds the limit of " +
                      std::to_string(most)};
}

kafka::Error fenced_epoch(base::LeaderEpoch last) {
    return {kafka::ErrorCode::fenced_leader_epoch,
            "the log already has records of epoch " + std::to_string(last)};
}

/// Whatever the reason: what has failed while it was carried out is never tried again.
base::Status for_good(const base::Status& sync) {
    return absl::IsResourceExhausted(sync) ? base::unavailable(base::message(sync)) : sync;
}

/// Whether the first batch begins below `offset` and ends past it.
bool holds_in_its_middle(base::View batches, base::Offset offset) {
    const auto first = kafka::take_batch(batches);
    return first && first->base_offset() >= 0 && first->base_offset() < offset &&
           first->next_offset() > offset && first->crc_ok();
}

base::Result<bool> on_foreign_volume(io::Disk& disk, const std::string& directory) {
    if (!disk.exists(directory)) return false;
    const std::string log_dir = parent_of(directory);
    if (!disk.same_volume(log_dir, directory)) return true;
    ASSIGN_OR_RETURN(const auto names, disk.list(directory));
    return std::ranges::any_of(names, [&](const std::string& name) {
        return parse_segment_name(name) && !disk.same_volume(log_dir, directory + "/" + name);
    });
}

}  // namespace

base::Result<std::unique_ptr<Log>> Log::open(Place place, const LogConfig& config,
                                             base::TimestampMs now) {
    ASSIGN_OR_RETURN(place.foreign_volume, on_foreign_volume(*place.disk, place.directory));
    if (place.foreign_volume) {
        place.journal = nullptr;
        place.synced = false;
    }
    ASSIGN_OR_RETURN(auto recovered, Recovery(place, config, now).run());
    return std::make_unique<PartitionLog>(std::move(place), config, std::move(recovered));
}

base::Status Sync::run_all(std::span<const Sync> syncs) {
    absl::flat_hash_set<std::string_view> synced;
    for (const Sync& sync : syncs) {
        for (const auto& file : sync.files_) RETURN_IF_ERROR(for_good(file->sync()));
        for (const auto& directory : sync.directories_)
            if (synced.insert(directory).second)
                RETURN_IF_ERROR(sync.disk_->sync_directory(directory));
    }
    return sync_rows(syncs);
}

base::Status Sync::sync_rows(std::span<const Sync> syncs) {
    Store* store = nullptr;
    WriteBatch batch;
    for (const Sync& sync : syncs) {
        if (!sync.store_) continue;
        store = sync.store_;
        batch.remove(creating_key(sync.id_));
    }
    return store ? for_good(store->write(batch, Store::Durability::synced)) : base::ok();
}

PartitionLog::PartitionLog(Place place, const LogConfig& config, Recovered r)
    : place_(std::move(place)),
      config_(config),
      segments_(std::move(r.segments)),
      start_(r.start),
      synced_start_(r.start),
      mark_(r.mark),
      durable_(r.mark),
      new_(r.is_new),
      creating_(r.creating),
      incomplete_(r.incomplete),
      lineage_(std::move(r.lineage)),
      producers_(std::move(r.producers)),
      ended_(std::move(r.ended)),
      snapshots_(std::move(r.snapshots)),
      summarized_(r.summarized),
      snapshot_files_(std::move(r.snapshot_files)),
      recent_snapshots_(std::move(r.recent_snapshots)),
      high_watermark_(r.high_watermark),
      compaction_(*this, r),
      repair_(*this) {
    if (place_.journal) {
        standing_ = std::make_shared<JournalLease>();
        // Recovery has synced it. Without a journal, the first sync may as well do so again.
        directory_dirty_ = false;
    }
    recovery_ = r.report;
    const bool may_have_markers = producers_.format() > 1;
    if (may_have_markers) unpruned_snapshots_ = snapshots_;
    remember({.producers = producers_, .ended = ended_});
}

PartitionLog::~PartitionLog() {
    recent_snapshots_.drop_past(place_, -1);
    release(place_, std::move(producers_));
    if (place_.journal) place_.journal->end(*standing_);
    compaction_.close();
}

base::Offset PartitionLog::synced() const {
    return std::min(std::max(durable_.offset, start_), end());
}

SyncedMark PartitionLog::end_mark() const {
    return {active().end(), active().base(), active().bytes(), active().newest()};
}

base::Status PartitionLog::fence(const base::Status& why) {
    if (health_.ok()) health_ = base::unavailable(place_.directory + ": " + base::message(why));
    return health_;
}

base::Status PartitionLog::distrust(const base::Status& why) {
    const base::Status fenced = fence(why);
    Checkpoint suspect = row();
    // The segments may lack what the journal has. The next start puts it there first.
    suspect.recovery = durable_;
    suspect.distrusted = true;
    WriteBatch batch;
    batch.put(checkpoint_key(place_.id), suspect.serialize());
    // If the store fails as well, there is no more to be done.
    place_.store->write(batch, Store::Durability::synced).IgnoreError();
    return fenced;
}

base::Status PartitionLog::fence_unless_full(const base::Status& why) {
    return absl::IsResourceExhausted(why) ? why : fence(why);
}

kafka::Outcome<Appended> PartitionLog::append(const kafka::BatchBytes& bytes,
                                              base::LeaderEpoch epoch, base::TimestampMs now,
                                              Sequences sequences) {
    if (!health_.ok()) return storage_error(health_);
    const kafka::BatchView batch(bytes.front());
    if (bytes.size() > config_.max_message_bytes) {
        return too_large(kafka::ErrorCode::message_too_large, bytes.size(),
                         config_.max_message_bytes);
    }
    if (bytes.size() > config_.segment_bytes) {
        return too_large(kafka::ErrorCode::record_list_too_large, bytes.size(),
                         config_.segment_bytes);
    }
    if (epoch < last_epoch()) return fenced_epoch(last_epoch());
    const bool by_append = batch.timestamp_type() == kafka::TimestampType::log_append_time;
    if (batch.has_producer()) {
        auto earlier = producers_.check(claim_of(batch), sequences);
        if (!earlier.ok()) return earlier.error();
        if (const auto& retry = *earlier) {
            return Appended{.first = retry->first_offset,
                            .last = retry->last_offset,
                            .log_append_time = by_append ? retry->timestamp : -1,
                            .duplicate = true};
        }
    }
    return number_and_write(bytes, epoch, now);
}

kafka::Outcome<Appended> PartitionLog::append_marker(const kafka::TransactionMarker& marker,
                                                     int16_t transaction_version,
                                                     base::LeaderEpoch epoch,
                                                     base::TimestampMs now) {
    if (!health_.ok()) return storage_error(health_);
    if (epoch < last_epoch()) return fenced_epoch(last_epoch());
    if (auto refused = producers_.refuse(marker, transaction_version)) return *std::move(refused);
    base::Bytes bytes = kafka::build_marker(marker, now);
    return number_and_write(bytes, epoch, now);
}

kafka::Outcome<Appended> PartitionLog::number_and_write(const kafka::BatchBytes& bytes,
                                                        base::LeaderEpoch epoch,
                                                        base::TimestampMs now) {
    kafka::BatchEditor editor(bytes.front());
    const kafka::BatchView batch = editor.view();
    const bool by_append = batch.timestamp_type() == kafka::TimestampType::log_append_time;
    editor.set_base_offset(end());
    editor.set_leader_epoch(epoch);
    const Appended appended{.first = batch.base_offset(),
                            .last = batch.last_offset(),
                            .log_append_time = by_append ? batch.max_timestamp() : -1};
    if (must_roll_for(batch, bytes.size(), 0, /*by_record_time=*/true, now)) {
        if (auto rolled = roll(now); !rolled.ok()) return storage_error(rolled);
    }
    std::vector<base::View> pieces{bytes.front()};
    pieces.insert(pieces.end(), bytes.rest().begin(), bytes.rest().end());
    if (auto written = write(pieces); !written.ok()) return storage_error(written);
    note(batch, bytes.size(), now);
    return appended;
}

base::Status PartitionLog::append_replicated(base::View batches, base::LeaderEpoch at_most,
                                             base::TimestampMs now) {
    RETURN_IF_ERROR(health_);
    base::View rest = batches;
    if (const auto first = kafka::take_batch(rest)) {
        // A leader that has compacted its log may span more than what is missing here.
        constexpr auto any = std::numeric_limits<base::Offset>::max();
        if (const auto part = cleaner::part_of_gap(*first, end(), any)) {
            RETURN_IF_ERROR(append_replicated(*part, at_most, now));
            if (end() != first->next_offset()) return base::ok();
            batches = rest;
        }
    }
    // A log that began anew at an offset within a batch of its leader's takes that batch whole.
    const base::Offset begin = start_;
    if (begin == end() && holds_in_its_middle(batches, begin)) {
        RETURN_IF_ERROR(ready_to_cut());
        RETURN_IF_ERROR(leave_journal());
        const base::Offset purged = compaction_.reported_purged();
        RETURN_IF_ERROR(begin_anew(kafka::BatchView(batches).base_offset(), std::move(producers_)));
        RETURN_IF_ERROR(compaction_.raise_purged(purged));
        RETURN_IF_ERROR(append_replicated(batches, at_most, now));
        return end() > begin ? advance_start(begin) : base::ok();
    }
    rest = batches;
    base::Offset next = end();
    base::LeaderEpoch epoch = last_epoch();
    size_t pending = 0;  // bytes before `rest` that are checked and fit into the active segment
    base::Status bad;
    while (!rest.empty()) {
        const base::View before = rest;
        const auto batch = kafka::take_batch(rest);
        if (!batch) {
            bad = base::invalid("not a whole record batch");
            break;
        }
        const auto wanted = check_replicated(*batch, next, epoch, at_most);
        if (!wanted.ok()) bad = wanted.status();
        if (!wanted.ok() || !*wanted) break;
        // The old records of a compacted log lie far apart, and would each get a segment.
        const bool is_history =
            config_.cleanup_compact && batch->max_timestamp() < now - segment_ms();
        if (must_roll_for(*batch, batch->size(), pending, !is_history, now)) {
            if (pending > 0) RETURN_IF_ERROR(write(batches.first(pending), now));
            RETURN_IF_ERROR(roll(now));
            pending = 0;
            batches = before;
        }
        pending += batch->size();
        next = batch->next_offset();
        epoch = batch->leader_epoch();
    }
    if (pending > 0) RETURN_IF_ERROR(write(batches.first(pending), now));
    return bad;
}

/// Whether the batch is to be appended; false: it comes from a leader that the fetch did not know.
base::Result<bool> PartitionLog::check_replicated(const kafka::BatchView& batch,
                                                  base::Offset expected, base::LeaderEpoch last,
                                                  base::LeaderEpoch at_most) const {
    if (batch.leader_epoch() > at_most) return false;
    if (batch.base_offset() != expected || batch.last_offset_delta() < 0) {
        return base::invalid("a batch at offset " + std::to_string(batch.base_offset()) +
                             " where " + std::to_string(expected) + " is next");
    }
    if (batch.leader_epoch() < last) {
        return base::invalid("a batch of epoch " + std::to_string(batch.leader_epoch()) +
                             " after one of " + std::to_string(last));
    }
    if (!batch.crc_ok()) return base::invalid("a batch with a wrong checksum");
    return true;
}

base::Status PartitionLog::make_place() {
    if (active().has_file()) return base::ok();
    if (auto made = place_.disk->make_directories(place_.directory); !made.ok())
        return fence_unless_full(made);
    if (auto made = active().make_file(); !made.ok()) return fence_unless_full(made);
    directory_dirty_ = true;
    new_ = creating_ = true;
    WriteBatch batch;
    batch.put(creating_key(place_.id), {});
    put_snapshot(batch, end());
    return store_checkpoint(std::move(batch), Store::Durability::buffered);
}

base::Status PartitionLog::sync_place() {
    RETURN_IF_ERROR(place_.disk->sync_directory(place_.directory));
    if (new_) {
        RETURN_IF_ERROR(place_.disk->sync_directory(parent_of(place_.directory)));
        WriteBatch batch;
        batch.remove(creating_key(place_.id));
        RETURN_IF_ERROR(for_good(place_.store->write(batch, Store::Durability::synced)));
    }
    directory_dirty_ = false;
    new_ = false;
    return base::ok();
}

base::Status PartitionLog::distrust_unless_untried(const base::Status& why) {
    return absl::IsResourceExhausted(why) ? why : distrust(why);
}

base::Status PartitionLog::ready_to_cut() {
    if (!active().has_file()) return make_place();
    if (compaction_.swapping())
        return absl::ResourceExhaustedError(name() + ": compaction is replacing segments");
    const auto opened = place_.disk->open(active().file()->path(), io::Open::read_only);
    return absl::IsResourceExhausted(opened.status()) ? opened.status() : base::ok();
}

base::Status PartitionLog::write(base::View batches, base::TimestampMs now) {
    RETURN_IF_ERROR(write(std::span(&batches, 1)));
    while (const auto batch = kafka::take_batch(batches)) note(*batch, batch->size(), now);
    return base::ok();
}

base::Status PartitionLog::write(std::span<const base::View> pieces) {
    RETURN_IF_ERROR(make_place());
    Segment& s = active();
    if (auto written = s.append(pieces); !written.ok()) {
        if (!absl::IsResourceExhausted(written)) return fence(written);
        // What was cut off again must not come back after a power loss, behind later records.
        if (auto done = s.file()->sync(); !done.ok()) return distrust_unless_untried(done);
        return written;
    }
    keep(pieces);
    mark_dirty(s.file());
    return base::ok();
}

void PartitionLog::note(const kafka::BatchView& header, size_t size, base::TimestampMs now) {
    active().note(header, size, now);
    active().shrink_index();
    bytes_since_snapshot_ += size;
    bytes_since_remembered_ += size;
    lineage_.assign(header.leader_epoch(), header.base_offset());
    copy_.before_batch(producers_, header);
    record_batch(producers_, ended_, header, now);
}

void PartitionLog::mark_dirty(const std::shared_ptr<SegmentFile>& file) {
    if (std::find(dirty_.rbegin(), dirty_.rend(), file) == dirty_.rend()) dirty_.push_back(file);
}

std::optional<Sync> PartitionLog::take_sync() {
    if (!health_.ok() || in_flight_ || durable_.offset >= end()) return std::nullopt;
    Sync sync;
    sync.files_.assign(dirty_.begin(), dirty_.end());
    if (directory_dirty_) sync.directories_.push_back(place_.directory);
    if (new_) {
        sync.directories_.push_back(parent_of(place_.directory));
        sync.store_ = place_.store;
        sync.id_ = place_.id;
    }
    sync.disk_ = place_.disk;
    sync.foreign_volume_ = place_.foreign_volume;
    sync.end_ = end();
    sync.truncations_ = truncations_;
    sync.tail_ = tail();
    if (sync.tail_) {
        in_flight_ = InFlight{end_mark(), {}};  // the files stay dirty
        return sync;
    }
    in_flight_ = InFlight{end_mark(), std::exchange(dirty_, {})};
    directory_dirty_ = false;
    return sync;
}

void PartitionLog::synced(const Sync& sync, const base::Status& outcome) {
    const auto flight = std::exchange(in_flight_, std::nullopt);
    if (absl::IsResourceExhausted(outcome)) {
        // A directory could not even be opened. All is to be synced yet, by the next one.
        directory_dirty_ = true;
        for (const auto& file : sync.files_)
            mark_dirty(std::static_pointer_cast<SegmentFile>(file));
        return;
    }
    if (!outcome.ok()) {
        distrust(outcome).IgnoreError();
        return;
    }
    if (sync.store_) new_ = false;
    if (!flight || sync.truncations_ != truncations_) return;
    // A sync of the whole file system has bypassed them.
    for (const auto& file : flight->files)
        if (!base::contains(dirty_, file)) file->mark_synced();
    if (sync.frame_ == 0) return set_mark(flight->mark);
    durable_ = flight->mark;
    last_frame_ = sync.frame_;
    if (!awaited_) awaited_ = Journaled{durable_, last_frame_};
}

base::Status PartitionLog::begin_epoch(base::LeaderEpoch epoch) {
    RETURN_IF_ERROR(health_);
    if (epoch < last_epoch()) {
        return base::precondition("epoch " + std::to_string(epoch) + " after " +
                                  std::to_string(last_epoch()));
    }
    lineage_.assign(epoch, end());
    if (compaction_.reported_purged() > end()) {
        // Elected before it had caught up: its own records replace those that were purged.
        WriteBatch batch;
        compaction_.set_purged(end(), batch);
        RETURN_IF_ERROR(store(std::move(batch), Store::Durability::synced));
    }
    return copy_.begin_epoch(epoch);
}

base::Offset PartitionLog::last_stable_offset(base::Offset high_watermark) const {
    const auto undecided =
        std::min(producers_.first_open(), ended_.unreplicated.first(high_watermark));
    return std::min(high_watermark, std::max(undecided, start_));
}

AbortedSearch PartitionLog::aborted(base::Offset from, base::Offset to) const {
    // Of the others no record is left, and their markers may be gone.
    return ended_.aborted.search(std::max(from, compaction_.settled()), to, *place_.store,
                                 place_.id);
}

EpochEnd PartitionLog::end_of_epoch(base::LeaderEpoch epoch) const {
    return lineage_.end_of(epoch, end());
}

void PartitionLog::set_config(const LogConfig& config) {
    // A pass that is under way is not wanted any more.
    if (config_.cleanup_compact && !config.cleanup_compact) compaction_.invalidate_passes();
    config_ = config;
    segments_.set_index_interval(config.index_interval_bytes);
}

}  // namespace storage
