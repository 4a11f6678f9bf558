// Appending the batches of another cluster.
#include "storage/log_copy.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/endian.h"
#include "storage/cleaner/gap.h"
#include "storage/partition_log.h"
#include "storage/segment_walk.h"

namespace storage {

namespace {

/// Bounds the empty batches that fill one gap to 8 MB.
constexpr base::Offset max_copied_gap = base::Offset{1} << 48;
constexpr base::Offset max_copied_offset = base::Offset{1} << 62;

bool has_all_records(const kafka::BatchView& batch) {
    return batch.count() - int64_t{1} == batch.last_offset_delta();
}

/// Whether two headers can belong to the same batch. Either cluster may have compacted it.
bool is_same_batch(const kafka::BatchView& ours, const kafka::BatchView& theirs) {
    if (cleaner::is_gap(ours) || cleaner::is_gap(theirs)) return true;
    if (ours.base_offset() != theirs.base_offset() || ours.next_offset() != theirs.next_offset() ||
        ours.control() != theirs.control() || ours.producer_id() != theirs.producer_id() ||
        ours.producer_epoch() != theirs.producer_epoch() ||
        ours.base_sequence() != theirs.base_sequence())
        return false;
    if (!has_all_records(ours) || !has_all_records(theirs)) return true;
    if (ours.max_timestamp() != theirs.max_timestamp()) return false;
    constexpr int set_by_compaction =
        kafka::batch_attribute::transactional | kafka::batch_attribute::delete_horizon;
    return ((ours.attributes() ^ theirs.attributes()) & set_by_compaction) != 0 ||
           ours.crc() == theirs.crc();
}

}  // namespace

/// One call of append() or extend(). Consecutive batches are written together. Each function
/// returns false after an error.
class LogCopy::Appender {
  public:
    Appender(LogCopy& copy, Missed missed, base::LeaderEpoch epoch, base::TimestampMs now)
        : copy_(copy), log_(copy.log_), missed_(missed), epoch_(epoch), now_(now) {}

    CopyResult append(base::MutableView batches) && {
        while (!batches.empty()) {
            const auto peek = kafka::peek_batch(batches);
            if (peek.found != kafka::BatchPeek::Found::batch) {
                if (flush()) reject_unless_cut(peek, batches);
                break;
            }
            if (!add(batches.first(peek.size), batches.subspan(peek.size))) break;
            batches = batches.subspan(peek.size);
        }
        flush();
        return std::move(result_);
    }

    CopyResult extend(base::Offset end) && {
        // The source's epoch may have changed within the gap.
        if (end > log_.end() && fill(end)) set_checked(-1);
        return std::move(result_);
    }

  private:
    /// `rest`: the bytes after the batch.
    bool add(base::MutableView bytes, base::View rest) {
        const kafka::BatchView batch(bytes);
        if (batch.base_offset() < 0 || batch.base_offset() > max_copied_offset ||
            batch.last_offset_delta() < 0)
            return flush() && corrupt("a batch has impossible offsets");
        if (run_.empty() || batch.base_offset() != run_end_) {
            if (!flush()) return false;
            if (batch.base_offset() < log_.end()) return compare(batch);
            if (batch.base_offset() > log_.end() && !fill_before(batch, rest)) return false;
            run_ = bytes.first(0);
        }
        missed_ = Missed::no;
        run_ = {run_.data(), run_.size() + bytes.size()};
        run_end_ = batch.next_offset();
        run_source_epoch_ = batch.leader_epoch();
        kafka::BatchEditor(bytes).set_leader_epoch(epoch_);
        return true;
    }

    bool flush() {
        const base::View run = std::exchange(run_, {});
        if (run.empty()) return true;
        if (!write(run)) return false;
        set_checked(run_source_epoch_);
        return true;
    }

    /// For a batch that begins below the log end.
    bool compare(const kafka::BatchView& theirs) {
        if (!theirs.crc_ok()) return corrupt("a batch has a wrong checksum");
        const base::Offset last = std::min(theirs.next_offset(), log_.end()) - 1;
        bool same = theirs.next_offset() <= log_.end() || cleaner::is_gap(theirs);
        if (same && last >= log_.start()) {
            const auto read = walk_batches(log_.segments_, last, last + 1, [&](const auto& ours) {
                same = is_same_batch(ours, theirs);
                return false;
            });
            if (!read.ok()) return fail(CopyError::Kind::unavailable, base::message(read));
        }
        if (!same) {
            result_.error = {CopyError::Kind::diverged, theirs.base_offset(),
                             absl::StrCat("the source's batch at offsets ", theirs.base_offset(),
                                          " to ", theirs.last_offset(), " differs from the copy")};
            return false;
        }
        if (theirs.next_offset() < log_.end()) return true;
        if (!fill(theirs.next_offset())) return false;
        set_checked(theirs.leader_epoch());
        return true;
    }

    /// A gap can't be undone, and no checksum covers the offset that ends it, so the next batch
    /// has to agree.
    bool fill_before(const kafka::BatchView& batch, base::View rest) {
        if (!batch.crc_ok()) return corrupt("a batch has a wrong checksum");
        const auto next = kafka::take_batch(rest);
        if (next && next->base_offset() < batch.next_offset())
            return corrupt(absl::StrCat("a batch at offset ", batch.base_offset(),
                                        " precedes one at offset ", next->base_offset()));
        return fill(batch.base_offset());
    }

    bool fill(base::Offset end) {
        if (end - log_.end() > max_copied_gap)
            return corrupt(absl::StrCat("the gap up to offset ", end, " is too large"));
        if (std::exchange(missed_, Missed::no) == Missed::yes) {
            const base::Offset before = log_.end();
            const auto aborted = copy_.abort_open(end, epoch_, now_);
            result_.bytes += static_cast<uint64_t>(log_.end() - before) * kafka::marker_batch_size;
            if (!aborted.ok()) return fail(CopyError::Kind::unavailable, base::message(aborted));
        }
        base::Bytes gaps;
        for (base::Offset from = log_.end(); from < end;) {
            const base::Offset next = std::min(end, from + std::numeric_limits<int32_t>::max());
            const auto gap = cleaner::Gap(from, next, epoch_).bytes();
            gaps.insert(gaps.end(), gap.begin(), gap.end());
            from = next;
        }
        return gaps.empty() || write(gaps);
    }

    /// Verifies the checksums.
    bool write(base::View batches) {
        const auto written = log_.append_replicated(batches, epoch_, now_);
        while (const auto batch = kafka::take_batch(batches))
            if (batch->next_offset() <= log_.end()) result_.bytes += batch->size();
        if (written.ok()) return true;
        return absl::IsInvalidArgument(written)
                   ? corrupt(base::message(written))
                   : fail(CopyError::Kind::unavailable, base::message(written));
    }

    void reject_unless_cut(const kafka::BatchPeek& peek, base::View bytes) {
        if (peek.found == kafka::BatchPeek::Found::cut) return;
        if (peek.found == kafka::BatchPeek::Found::bad_size) {
            corrupt("a batch has an impossible size");
        } else if (peek.magic == 0 || peek.magic == 1) {
            const auto offset = base::load_be<base::Offset>(bytes.data());
            result_.error = {CopyError::Kind::old_format, offset,
                             absl::StrCat("the record at offset ", offset, " has message format ",
                                          int{peek.magic}, ", from before Kafka 0.11")};
        } else {
            corrupt(absl::StrCat("a batch has the unknown format ", int{peek.magic}));
        }
    }

    void set_checked(base::LeaderEpoch source_epoch) {
        copy_.checked_ = Checked{epoch_, log_.end(), source_epoch};
    }
    bool corrupt(std::string message) { return fail(CopyError::Kind::corrupt, std::move(message)); }
    bool fail(CopyError::Kind kind, std::string message) {
        result_.error = {kind, log_.end(), std::move(message)};
        return false;
    }

    LogCopy& copy_;
    PartitionLog& log_;
    Missed missed_;  // applies only before the first batch
    const base::LeaderEpoch epoch_;
    const base::TimestampMs now_;
    base::View run_;  // consecutive batches that are yet to be written
    base::Offset run_end_ = 0;
    base::LeaderEpoch run_source_epoch_ = -1;
    CopyResult result_;
};

CopyPosition LogCopy::position(base::LeaderEpoch epoch) const {
    const base::Offset end = log_.end();
    if (checked_ && checked_->epoch == epoch && checked_->end == end)
        return {end, checked_->source_epoch};
    return {.offset = std::max(end - 1, log_.start())};
}

CopyResult LogCopy::append(base::MutableView batches, Missed missed, base::LeaderEpoch epoch,
                           base::TimestampMs now) {
    return Appender(*this, missed, epoch, now).append(batches);
}

CopyResult LogCopy::extend(base::Offset end, Missed missed, base::LeaderEpoch epoch,
                           base::TimestampMs now) {
    return Appender(*this, missed, epoch, now).extend(end);
}

}  // namespace storage
