#include "services/backup/partition_copy.h"

#include <algorithm>
#include <utility>

#include "common/base/contains.h"
#include "common/kafka/records/batch.h"
#include "fmt/core.h"
#include "services/backup/open_transactions.h"
#include "services/backup/reader.h"

namespace backup {

namespace {

constexpr base::InstantMs kMaxFetchWaitMs = 15'000, kStalledFetchWaitMs = 2000;
/// The deadline alone could pass while this process is frozen.
constexpr int kMinEmptyFetches = 3;
constexpr std::chrono::milliseconds kEmptyFetchDelay{50};
constexpr uint64_t kMaxTableGrowth = 2, kTableSlackBytes = 64 << 10;

class PartitionCopier {
  public:
    PartitionCopier(const CopyContext& context, const metadata::Topic& topic,
                    const metadata::Partition& row, const Ends& ends, Partition& copy)
        : context_(context), topic_(topic), row_(row), ends_(ends), copy_(copy) {}

    base::Result<bool> run() {
        auto is_complete = copy();
        if (!absl::IsAborted(is_complete.status())) return is_complete;
        const auto image = context_.cluster.newest_image();
        if (!image.ok() || (*image)->topic(topic_.id)) return is_complete;
        restart_at(ends_.end);  // the topic has been deleted
        copy_.set_local_start(ends_.end);
        return false;
    }

  private:
    base::Result<bool> copy() {
        ASSIGN_OR_RETURN(const bool matches, matches_log());
        if (matches) keep_from(ends_.start);
        else restart_at(ends_.start);
        copy_.set_leader_epoch(row_.leader_epoch);
        if (copy_.end() < ends_.end) drop_small_chunks();
        next_ = copy_.end();
        open_ = OpenTransactions(copy_);
        const bool has_new_records = next_ < ends_.end;
        while (next_ < ends_.end) {
            const auto fetched = fetch(next_);
            if (absl::IsOutOfRange(fetched.status())) RETURN_IF_ERROR(skip_deleted());
            else if (fetched.ok()) RETURN_IF_ERROR(add(fetched->batches));
            else return fetched.status();
        }
        RETURN_IF_ERROR(flush());
        RETURN_IF_ERROR(resolve_tiered());
        if (has_new_records && !ends_.is_compacted) RETURN_IF_ERROR(check_not_compacted());
        copy_.set_local_start(std::clamp(ends_.local_start, copy_.start(), copy_.end()));
        return is_complete_;
    }

    base::Result<Fetched> fetch(base::Offset from,
                                Isolation isolation = Isolation::read_uncommitted) const {
        Cluster& cluster = context_.cluster;
        const auto deadline =
            cluster.now() + (context_.has_stalled ? kStalledFetchWaitMs : kMaxFetchWaitMs);
        for (int tries = 0; tries < kMinEmptyFetches || cluster.now() < deadline; ++tries) {
            auto fetched = cluster.fetch(topic_, row_, from, isolation);
            if (!fetched.ok() || !fetched->batches.empty()) return fetched;
            RETURN_IF_ERROR(cluster.sleep(kEmptyFetchDelay));
        }
        context_.has_stalled = true;
        return absl::DeadlineExceededError(
            fmt::format("broker {} returns no records of {} at offset {}", row_.leader.value,
                        partition_name(topic_, row_.index), from));
    }

    /// Whether the chunks, followed by the log's later records, are a state that the log has had.
    base::Result<bool> matches_log() const {
        if (copy_.chunks().empty() || copy_.start() > ends_.start || copy_.end() <= ends_.start ||
            copy_.end() > ends_.end || ends_.purged > std::min(copy_.whole_end(), copy_.end()) ||
            has_outgrown_table())
            return false;
        if (copy_.leader_epoch() == row_.leader_epoch) return true;
        // An unclean election or a reversed link may have replaced records. Logs that have an
        // offset in the same epoch are equal up to there.
        const Chunk& last = *copy_.chunks().rbegin();
        if (last.end() != copy_.end()) return false;
        const auto fetched = fetch(last.end() - 1);
        if (absl::IsOutOfRange(fetched.status())) return false;
        RETURN_IF_ERROR(fetched.status());
        base::View rest = fetched->batches;
        const auto batch = kafka::take_batch(rest);
        return batch && batch->count() > 0 && batch->next_offset() == last.end() &&
               batch->leader_epoch() == last.last_epoch();
    }

    /// The chunks of a compacted partition keep the values that compaction has removed since, and a
    /// restore has to fit them on a disk.
    bool has_outgrown_table() const {
        return ends_.is_compacted && ends_.bytes > 0 &&
               stored_bytes(copy_, copy_.start(), copy_.end()) >
                   kMaxTableGrowth * static_cast<uint64_t>(ends_.bytes) + kTableSlackBytes;
    }

    void restart_at(base::Offset start) {
        copy_.clear_chunks();
        copy_.clear_outcomes();
        open_ = OpenTransactions(copy_);
        copy_.set_start(start);
        copy_.set_end(start);
        copy_.set_whole_end(ends_.end);
    }

    void keep_from(base::Offset start) {
        auto& chunks = *copy_.mutable_chunks();
        chunks.erase(chunks.begin(),
                     std::ranges::find_if(chunks, [&](const Chunk& c) { return c.end() > start; }));
        auto& outcomes = *copy_.mutable_outcomes();
        outcomes.erase(outcomes.begin(),
                       std::ranges::lower_bound(outcomes, start, {}, &Outcome::last_offset));
        copy_.set_start(start);
    }

    /// Without this, a quiet partition would have a chunk for every backup that was ever taken.
    void drop_small_chunks() {
        auto& chunks = *copy_.mutable_chunks();
        auto first = chunks.end();
        for (uint64_t bytes = 0; first != chunks.begin(); --first) {
            const Chunk& previous = *(first - 1);
            bytes += previous.object().size();
            if (bytes > context_.limits.chunk_bytes || previous.first() < ends_.purged) break;
        }
        if (chunks.end() - first < context_.limits.max_small_chunks) return;
        copy_.set_end(std::max(first->first(), copy_.start()));
        chunks.erase(first, chunks.end());
    }

    base::Status check_not_compacted() const {
        ASSIGN_OR_RETURN(const Ends now, read_ends(context_.cluster, topic_, row_));
        return now.is_compacted ? absl::AbortedError(topic_.name + " has become compacted")
                                : base::ok();
    }

    base::Status skip_deleted() {
        ASSIGN_OR_RETURN(const Ends now, read_ends(context_.cluster, topic_, row_));
        if (now.start <= next_)
            return absl::AbortedError(partition_name(topic_, row_.index) + " was truncated");
        is_complete_ = false;
        next_ = std::min(now.start, ends_.end);
        buffer_.clear();
        chunk_.Clear();
        restart_at(next_);
        return base::ok();
    }

    base::Status resolve_tiered() {
        const auto is_aborted = [this](base::ProducerId producer,
                                       base::Offset offset) -> base::Result<bool> {
            const auto fetched = fetch(offset, Isolation::read_committed);
            if (absl::IsOutOfRange(fetched.status()))
                return absl::AbortedError(partition_name(topic_, row_.index) + " was trimmed");
            RETURN_IF_ERROR(fetched.status());
            return base::contains(fetched->aborted_producers, producer);
        };
        return open_.resolve_tiered(ends_.local_start, is_aborted, copy_);
    }

    /// A batch's checksum omits its base offset, so a gap before it may be damage. Then it overlaps
    /// the next batch, or is not found at that offset.
    base::Status confirm_offset(const kafka::BatchView& batch) const {
        const auto again = fetch(batch.base_offset());
        if (absl::IsOutOfRange(again.status())) return corrupt();
        RETURN_IF_ERROR(again.status());
        base::View rest = again->batches;
        const auto first = kafka::take_batch(rest);
        return first && std::ranges::equal(first->bytes(), batch.bytes()) ? base::ok() : corrupt();
    }

    base::Status add(base::View batches) {
        if (const IntactBatches intact = check_batches(batches, 0); intact.is_followed_by_damage) {
            report_corruption(context_.cluster, topic_, row_, intact.end);
            return corrupt();
        }
        const base::Offset from = next_;
        while (const auto batch = kafka::take_batch(batches)) {
            const bool may_straddle = batch->count() == 0 || next_ == copy_.start();
            if (batch->next_offset() <= next_ || (batch->base_offset() < next_ && !may_straddle))
                return corrupt();
            if (batches.empty() && batch->base_offset() > next_ && batch->count() > 0) {
                if (next_ > from) break;  // the next fetch has it again, with its successor
                RETURN_IF_ERROR(confirm_offset(*batch));
            }
            next_ = std::min(batch->next_offset(), ends_.end);
            if (batch->count() > 0 && batch->base_offset() < ends_.end)
                RETURN_IF_ERROR(add(*batch));
            if (next_ == ends_.end) break;
        }
        return next_ > from ? base::ok() : corrupt();
    }

    base::Status add(const kafka::BatchView& batch) {
        if (batch.next_offset() > ends_.end) return corrupt();
        if (open_.begins_epoch(batch)) RETURN_IF_ERROR(resolve_tiered());
        open_.add(batch, copy_);
        if (buffer_.empty()) chunk_.set_first(batch.base_offset());
        buffer_.insert(buffer_.end(), batch.bytes().begin(), batch.bytes().end());
        chunk_.set_max_timestamp(std::max(
            buffer_.size() == batch.size() ? -1 : chunk_.max_timestamp(), batch.max_timestamp()));
        chunk_.set_end(batch.next_offset());
        chunk_.set_last_epoch(batch.leader_epoch());
        if (batch.transactional()) chunk_.set_has_transactions(true);
        return buffer_.size() < context_.limits.chunk_bytes ? base::ok() : flush();
    }

    base::Status flush() {
        if (!buffer_.empty()) {
            ASSIGN_OR_RETURN(*chunk_.mutable_object(), context_.upload(std::exchange(buffer_, {})));
            open_.write_to(chunk_);
            *copy_.add_chunks() = std::exchange(chunk_, {});
        }
        copy_.set_end(next_);
        return base::ok();
    }

    base::Status corrupt() const {
        report_corruption(context_.cluster, topic_, row_, next_);
        return absl::AbortedError(
            fmt::format("broker {} returns a corrupt batch of {} near offset {}", row_.leader.value,
                        partition_name(topic_, row_.index), next_));
    }

    const CopyContext& context_;
    const metadata::Topic& topic_;
    const metadata::Partition& row_;
    const Ends& ends_;
    Partition& copy_;
    OpenTransactions open_{copy_};
    base::Offset next_ = 0;
    base::Bytes buffer_;  // the batches of `chunk_`
    Chunk chunk_;
    bool is_complete_ = true;
};

}  // namespace

base::Result<bool> copy_partition(const CopyContext& context, const metadata::Topic& topic,
                                  const metadata::Partition& row, const Ends& ends,
                                  Partition& copy) {
    return PartitionCopier(context, topic, row, ends, copy).run();
}

}  // namespace backup
