#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/config/group_settings.h"
#include "common/kafka/errors.h"
#include "services/share/partition/events.h"
#include "services/share/partition/in_flight.h"

namespace share {

/// The response to an acknowledgement for a share partition without records in flight.
kafka::Error no_records_acquired();

/// The delivery state of one topic partition for one share group, on the partition's leader
/// (KIP-932). Pure.
///
/// Acquisitions and renewals are not persisted. Every other change is written first, and takes
/// effect when write_done() reports success; after a failure the records keep their former state.
///
/// After every event the caller drains take_write() and take_dead_letters(), and schedules tick()
/// for next_deadline(). After a write that was fenced, it discards the object.
class SharePartition {
  public:
    /// Further changes are combined into the next write.
    static constexpr size_t max_writes_in_flight = 4;

    /// `reset_offset` applies if `stored` has no start offset. It is written before any record is
    /// acquired, so that the next leader does not choose a later one.
    SharePartition(config::ShareGroupSettings, const State& stored, base::Offset reset_offset,
                   base::InstantMs now);

    /// An empty `dead_letter_topic` archives records without dead letters, also those that wait.
    void set_settings(const config::ShareGroupSettings&);
    const config::ShareGroupSettings& settings() const { return settings_; }

    /// Locks available records for the member, oldest first. Batches that are not deliverable are
    /// archived on the way.
    std::vector<AcquiredRecords> acquire(const AcquireOptions&, ReadBatch, base::InstantMs now);
    /// The first offset that acquire() would read; nullopt while it would read none.
    std::optional<base::Offset> next_offset(base::InstantMs now) const;

    /// Applies all acknowledgements or none. They must be ascending and disjoint. Offsets below the
    /// start offset are ignored, unless a deleted record is rejected too late for its dead letter.
    /// Returns the write whose outcome is the response; kNoWrite: success.
    kafka::Outcome<WriteId> acknowledge(std::string_view member, std::span<const Acknowledgement>,
                                        base::InstantMs now);
    /// Releases all records of a member whose session has ended.
    void release_member(std::string_view member, base::InstantMs now);
    /// Forgets the records below the log start offset. With a dead-letter topic, those that are
    /// acquired or await their dead letter stay, but are not delivered again.
    void advance_log_start(base::Offset);

    /// Expires locks, ends backoffs, and retries changes whose write has failed.
    void tick(base::InstantMs now);
    /// May be in the past. nullopt: only another event can change anything.
    std::optional<base::InstantMs> next_deadline() const;

    /// Each write needs one write_done(). Writes may be applied and complete in any order.
    std::optional<StateWrite> take_write(base::InstantMs now);
    void write_done(WriteId, bool succeeded, base::InstantMs now);

    /// Ascending. If it is not empty, dead_letters_done() must follow before there are more.
    std::vector<DeadLetters> take_dead_letters(base::InstantMs now);
    /// Those below `end` are in the dead-letter topic; the others are retried. 0: none was written.
    void dead_letters_done(base::Offset end, base::InstantMs now);

    /// The counts since the last call.
    DeliveryCounts take_counts() { return std::exchange(counts_, {}); }
    base::Offset start_offset() const { return records_.start(); }
    /// The number of acknowledged or archived records from the start offset on.
    int32_t delivery_complete_count() const { return progress(kNoWrite).complete_count; }
    /// The highest start offset that is known to be durable.
    base::Offset stored_start_offset() const { return stored_.start_offset; }
    /// Whether discarding the object would lose no lock, backoff or write.
    bool idle() const;
    /// Whether a record is acquired. It stays so until its acknowledgement is durable.
    bool has_acquired() const;
    bool awaits_dead_letters() const;
    const InFlightRecords& records() const { return records_; }

  private:
    using Range = InFlightRecords::Range;
    struct Progress {
        base::Offset start_offset = kNoStartOffset;
        int32_t complete_count = -1;  // -1: unknown

        bool operator==(const Progress&) const = default;
    };
    /// Exponential backoff after consecutive failures.
    struct Retry {
        base::InstantMs at = 0;
        int64_t failures = 0;

        void record(bool succeeded, base::InstantMs now);
    };

    // acquire.cc
    Range next_available(base::Offset from, base::InstantMs now) const;
    int64_t free_locks() const;
    int64_t throttled_size(const Range&) const;
    void lock(std::span<const AcquiredRecords>, std::string_view member, base::InstantMs now);

    // share_partition.cc
    std::optional<kafka::Error> validate(std::string_view member, const Acknowledgement&) const;
    void apply(Range&, AcknowledgeType, base::InstantMs now);
    void forget_deleted();
    void begin_change(Range&, DeliveryState target, Cause);
    void begin_release(Range&, Cause);
    void commit(Range&, base::InstantMs now);
    std::optional<base::InstantMs> change_due_at(const Range&) const;
    bool needs_dead_letter(const Range&) const;
    DeliveryState undeliverable_state() const;
    base::InstantMs backoff_end(int16_t delivery_count, base::InstantMs now) const;
    /// As it will be once `write` has succeeded, whatever becomes of the other writes.
    Progress progress(WriteId write) const;
    bool needs_checkpoint() const;

    config::ShareGroupSettings settings_;
    InFlightRecords records_;
    base::Offset log_start_ = 0;
    DeliveryCounts counts_;

    WriteId open_write_ = 1;  // collects the changes until take_write()
    bool has_changes_ = false;
    std::map<WriteId, Progress> writes_;  // in flight
    Progress stored_;
    base::InstantMs checkpoint_at_ = 0;
    Retry write_retry_;

    std::vector<DeadLetters> dead_letters_;  // in flight
    Retry dead_letter_retry_;
};

}  // namespace share
