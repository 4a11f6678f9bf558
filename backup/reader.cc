#include "backup/reader.h"

#include <algorithm>
#include <limits>
#include <map>

#include "fmt/core.h"
#include "kafka/messages/fetch.h"
#include "kafka/records/aborted_batches.h"
#include "kafka/records/compression.h"
#include "kafka/records/markers.h"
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

base::Result<base::Bytes> read_chunk(Objects& objects, const Chunk& chunk) {
    ASSIGN_OR_RETURN(auto bytes, read_object(objects, chunk.object()));
    base::View rest = bytes;
    base::Offset next = chunk.first();
    const auto corrupt = [&] {
        return base::data_loss(fmt::format("object {}{} is corrupt at offset {}", data_folder,
                                           chunk.object().name(), next));
    };
    while (const auto batch = kafka::take_batch(rest)) {
        if (!batch->crc_ok() || batch->base_offset() < next) return corrupt();
        next = batch->next_offset();
    }
    if (!rest.empty() || next != chunk.end()) return corrupt();
    return bytes;
}

base::Status PartitionReader::read_batches(base::Offset from, base::Offset to,
                                           const OnBatches& on_batches) const {
    if (from >= to) return base::ok();
    GapFiller out(from);
    for (const Chunk& chunk : partition_.chunks()) {
        if (chunk.end() <= from) out.skip(chunk.last_epoch());
        if (chunk.end() <= from || chunk.first() >= to) continue;
        ASSIGN_OR_RETURN(const base::Bytes bytes, read_chunk(objects_, chunk));
        base::View rest = bytes;
        while (const auto batch = kafka::take_batch(rest)) {
            if (batch->next_offset() <= from) out.skip(batch->leader_epoch());
            else if (batch->base_offset() < to) out.add(*batch);
        }
        RETURN_IF_ERROR(out.flush(on_batches));
        on_bytes_(chunk.object().size());
    }
    out.fill(to);
    return out.flush(on_batches);
}

base::Result<std::vector<storage::AbortedTransaction>> PartitionReader::aborted_transactions()
    const {
    std::vector<storage::AbortedTransaction> aborted;
    std::map<base::ProducerId, base::Offset> open;
    for (const Chunk& chunk : partition_.chunks()) {
        if (!chunk.has_transactions()) continue;
        ASSIGN_OR_RETURN(const base::Bytes bytes, read_chunk(objects_, chunk));
        base::View rest = bytes;
        while (const auto batch = kafka::take_batch(rest)) {
            if (batch->transactional() && !batch->control())
                open.emplace(batch->producer_id(), batch->base_offset());
            const auto marker = kafka::parse_marker(*batch);
            if (!marker) continue;
            if (const auto ended = open.extract(marker->producer); ended && !marker->committed)
                aborted.push_back({marker->producer, ended.mapped(), batch->base_offset()});
        }
    }
    for (const auto& [producer, first] : open)
        aborted.push_back({producer, first, partition_.end()});
    std::ranges::sort(aborted, {}, &storage::AbortedTransaction::first);
    return aborted;
}

base::Status PartitionReader::read_committed(const OnRecord& on_record) const {
    using Aborted = kafka::FetchResponse::AbortedTransaction;
    ASSIGN_OR_RETURN(const auto transactions, aborted_transactions());
    std::vector<Aborted> starts;
    for (const auto& t : transactions)
        if (t.marker >= partition_.start()) starts.push_back({t.producer.value, t.first});
    kafka::AbortedBatches<Aborted> aborted(starts);
    return read_batches(partition_.start(), partition_.end(), [&](base::View batches) {
        while (const auto batch = kafka::take_batch(batches))
            if (!aborted.contains(*batch) && !batch->control() && batch->count() > 0)
                RETURN_IF_ERROR(read_records(*batch, partition_.start(), on_record));
        return base::ok();
    });
}

}  // namespace backup
