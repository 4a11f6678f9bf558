#include "services/backup/reader.h"

#include <algorithm>
#include <deque>
#include <future>
#include <limits>
#include <map>

#include "common/kafka/records/compression.h"
#include "common/kafka/records/markers.h"
#include "fmt/core.h"
#include "services/backup/open_transactions.h"
#include "storage/cleaner/gap.h"
#include "storage/log.h"

namespace backup {

namespace {

/// Collects batches, and fills the gaps between them. A gap gets the epoch before it, so that no
/// committed position seems to lie past the end of its epoch.
class GapFiller {
  public:
    explicit GapFiller(base::Offset from) : next_(from) {}

    void skip(base::LeaderEpoch epoch) { epoch_ = epoch; }
    void add(const kafka::BatchView& batch) {
        fill(batch.base_offset());
        append(batch.bytes());
        next_ = batch.next_offset();
        epoch_ = batch.leader_epoch();
    }
    void fill(base::Offset to) {
        while (next_ < to) {
            const base::Offset end = std::min(to, next_ + std::numeric_limits<int32_t>::max());
            append(storage::cleaner::Gap(next_, end, epoch_).bytes());
            next_ = end;
        }
    }
    base::Status flush(const PartitionReader::OnBatches& on_batches) {
        if (bytes_.empty()) return base::ok();
        auto status = on_batches(bytes_);
        bytes_.clear();
        return status;
    }

  private:
    void append(base::View bytes) { bytes_.insert(bytes_.end(), bytes.begin(), bytes.end()); }

    base::Bytes bytes_;
    base::Offset next_;
    base::LeaderEpoch epoch_ = 0;
};

base::Status read_records(const kafka::BatchView& batch, base::Offset from,
                          const PartitionReader::OnRecord& on_record) {
    const auto malformed = [&](std::string_view why) {
        return base::data_loss(fmt::format("the batch at offset {}: {}", batch.base_offset(), why));
    };
    const auto codec = batch.codec();
    if (!codec) return malformed("its compression is unknown");
    const auto records =
        kafka::decompress(*codec, batch.records(), storage::TimestampSearch::max_bytes);
    if (!records.ok()) return malformed(base::message(records.status()));
    kafka::RecordReader reader(batch, records->bytes());
    while (reader.next())
        if (reader.record().offset >= from) RETURN_IF_ERROR(on_record(reader.record()));
    return reader.ok() ? base::ok() : malformed(reader.error());
}

}  // namespace

IntactBatches check_batches(base::View batches, base::Offset first) {
    base::Offset end = first;
    while (const auto batch = kafka::take_batch(batches)) {
        if (!batch->crc_ok() || batch->base_offset() < end) return {end, true};
        end = batch->next_offset();
    }
    return {end, !batches.empty()};
}

base::Result<base::Bytes> read_chunk(Objects& objects, const Chunk& chunk) {
    ASSIGN_OR_RETURN(auto bytes, read_object(objects, chunk.object()));
    const IntactBatches intact = check_batches(bytes, chunk.first());
    if (!intact.is_followed_by_damage && intact.end == chunk.end()) return bytes;
    return base::data_loss(fmt::format("object {}{} is corrupt at offset {}", data_folder,
                                       chunk.object().name(), intact.end));
}

base::Status PartitionReader::read_chunks(const std::vector<const Chunk*>& chunks,
                                          const OnChunk& on_chunk) const {
    const auto launch = read_ahead_ > 0 ? std::launch::async : std::launch::deferred;
    std::deque<std::future<base::Result<base::Bytes>>> downloads;
    auto next = chunks.begin();
    for (const Chunk* chunk : chunks) {
        for (; next != chunks.end() && downloads.size() <= read_ahead_; ++next)
            downloads.push_back(
                std::async(launch, [this, next] { return read_chunk(objects_, **next); }));
        ASSIGN_OR_RETURN(const base::Bytes bytes, downloads.front().get());
        downloads.pop_front();
        RETURN_IF_ERROR(on_chunk(*chunk, bytes));
    }
    return base::ok();
}

base::Status PartitionReader::read_batches(base::Offset from, base::Offset to,
                                           const OnBatches& on_batches) const {
    if (from >= to) return base::ok();
    GapFiller out(from);
    std::vector<const Chunk*> chunks;
    for (const Chunk& chunk : partition_.chunks()) {
        if (chunk.end() <= from) out.skip(chunk.last_epoch());
        else if (chunk.first() < to) chunks.push_back(&chunk);
    }
    RETURN_IF_ERROR(read_chunks(chunks, [&](const Chunk& chunk, base::View batches) {
        while (const auto batch = kafka::take_batch(batches)) {
            if (batch->next_offset() <= from) out.skip(batch->leader_epoch());
            else if (batch->base_offset() < to) out.add(*batch);
            if (find_outcome(partition_, batch->last_offset()) != nullptr)
                RETURN_IF_ERROR(out.flush(on_batches));
        }
        RETURN_IF_ERROR(out.flush(on_batches));
        on_bytes_(chunk.object().size());
        return base::ok();
    }));
    out.fill(to);
    return out.flush(on_batches);
}

base::Result<std::vector<storage::AbortedTransaction>> PartitionReader::aborted_transactions()
    const {
    std::vector<storage::AbortedTransaction> aborted;
    std::map<base::ProducerId, base::Offset> open;
    const auto end_at = [&](const kafka::BatchView& batch, bool is_aborted) {
        if (const auto ended = open.extract(batch.producer_id()); ended && is_aborted)
            aborted.push_back({ended.key(), ended.mapped(), batch.last_offset()});
    };
    std::vector<const Chunk*> chunks;
    for (const Chunk& chunk : partition_.chunks())
        if (chunk.has_transactions()) chunks.push_back(&chunk);
    RETURN_IF_ERROR(read_chunks(chunks, [&](const Chunk&, base::View batches) {
        while (const auto batch = kafka::take_batch(batches)) {
            if (batch->next_offset() <= partition_.start()) continue;
            if (batch->transactional() && !batch->control())
                open.emplace(batch->producer_id(), batch->base_offset());
            if (const auto marker = kafka::parse_marker(*batch)) end_at(*batch, !marker->committed);
            else if (const Outcome* outcome = find_outcome(partition_, batch->last_offset()))
                end_at(*batch, outcome->is_aborted());
        }
        return base::ok();
    }));
    for (const auto& [producer, first] : open)
        aborted.push_back({producer, first, partition_.end()});
    std::ranges::sort(aborted, {}, &storage::AbortedTransaction::first);
    return aborted;
}

base::Status PartitionReader::read_committed(const OnRecord& on_record) const {
    ASSIGN_OR_RETURN(const auto transactions, aborted_transactions());
    auto next = transactions.begin();
    std::map<base::ProducerId, base::Offset> markers;  // of each producer's last aborted one
    const auto is_aborted = [&](const kafka::BatchView& batch) {
        for (; next != transactions.end() && next->first <= batch.base_offset(); ++next)
            markers[next->producer] = next->marker;
        const auto marker = markers.find(batch.producer_id());
        return batch.transactional() && marker != markers.end() &&
               batch.base_offset() <= marker->second;
    };
    return read_batches(partition_.start(), partition_.end(), [&](base::View batches) {
        while (const auto batch = kafka::take_batch(batches))
            if (!is_aborted(*batch) && !batch->control() && batch->count() > 0)
                RETURN_IF_ERROR(read_records(*batch, partition_.start(), on_record));
        return base::ok();
    });
}

}  // namespace backup
