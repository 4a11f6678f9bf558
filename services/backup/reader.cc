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
#include "storage/log.h"
#include "storage/tiering/gap_filler.h"

namespace backup {

namespace {

/// The markers that a lost chunk had for earlier records. Where the backup does not know them, it
/// aborts the transactions that may have ended there, so that no aborted record becomes visible.
base::Bytes lost_markers(const Chunk& before, const Chunk& lost) {
    std::vector<Chunk::Ending> endings(lost.endings().begin(), lost.endings().end());
    if (!lost.has_max_timestamp())
        for (const auto& open : before.open_transactions()) {
            if (std::ranges::any_of(lost.open_transactions(), [&](const auto& later) {
                    return later.last_offset() == open.last_offset();
                }))
                continue;
            Chunk::Ending ending;
            ending.set_producer_id(open.producer_id());
            ending.set_offset(lost.first() + std::ssize(endings));
            ending.set_is_aborted(true);
            endings.push_back(std::move(ending));
        }
    std::ranges::sort(endings, {}, &Chunk::Ending::offset);
    base::Bytes out;
    for (const Chunk::Ending& ending : endings) {
        if (ending.offset() < lost.first() || ending.offset() >= lost.end()) continue;
        // The producer never returns to a restored cluster, so no epoch is too high.
        base::Bytes marker = kafka::build_marker(
            {{ending.producer_id()}, std::numeric_limits<int16_t>::max(), 0, !ending.is_aborted()},
            0);
        kafka::BatchEditor(marker).set_base_offset(ending.offset());
        kafka::BatchEditor(marker).set_leader_epoch(lost.last_epoch());
        out.insert(out.end(), marker.begin(), marker.end());
    }
    return out;
}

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

base::Result<std::string> describe_gap(Objects& objects, const Manifest& manifest,
                                       const std::string& partition, const Chunk& chunk,
                                       const base::Status& cause) {
    if (const auto again = read_manifest(objects, manifest.id()); !again.ok())
        return base::precondition("the backup is gone: " + base::message(again.status()));
    return fmt::format("{}, offsets {} to {}: {}", partition, chunk.first(), chunk.end() - 1,
                       base::message(cause));
}

base::Result<base::Bytes> PartitionReader::read_or_give_up(const Chunk& chunk) const {
    auto bytes = read_chunk(objects_, chunk);
    if (!on_gap_ || !is_lost(bytes.status())) return bytes;
    RETURN_IF_ERROR(on_gap_(chunk, bytes.status()));
    const auto& chunks = partition_.chunks();
    const auto at = std::ranges::lower_bound(chunks, chunk.end(), {}, &Chunk::end);
    return at == chunks.begin() ? base::Bytes() : lost_markers(*(at - 1), chunk);
}

base::Status PartitionReader::read_chunks(const std::vector<const Chunk*>& chunks,
                                          const OnChunk& on_chunk) const {
    const auto launch = read_ahead_ > 0 ? std::launch::async : std::launch::deferred;
    std::deque<std::future<base::Result<base::Bytes>>> downloads;
    auto next = chunks.begin();
    for (const Chunk* chunk : chunks) {
        for (; next != chunks.end() && downloads.size() <= read_ahead_; ++next)
            downloads.push_back(
                std::async(launch, [this, next] { return read_or_give_up(**next); }));
        ASSIGN_OR_RETURN(const base::Bytes bytes, downloads.front().get());
        downloads.pop_front();
        RETURN_IF_ERROR(on_chunk(*chunk, bytes));
    }
    return base::ok();
}

base::Status PartitionReader::read_batches(base::Offset from, base::Offset to,
                                           const OnBatches& on_batches) const {
    if (from >= to) return base::ok();
    tiering::GapFiller out(from);
    const auto flush = [&] {
        base::Status status = out.bytes().empty() ? base::ok() : on_batches(out.bytes());
        out.bytes().clear();
        return status;
    };
    std::vector<const Chunk*> chunks;
    for (const Chunk& chunk : partition_.chunks()) {
        if (chunk.end() <= from) out.skip(chunk.last_epoch());
        else if (chunk.first() < to) chunks.push_back(&chunk);
    }
    RETURN_IF_ERROR(read_chunks(chunks, [&](const Chunk& chunk, base::View batches) {
        while (const auto batch = kafka::take_batch(batches)) {
            if (batch->next_offset() <= from) out.skip(batch->leader_epoch());
            else if (batch->base_offset() < to) out.add(*batch);
        }
        RETURN_IF_ERROR(flush());
        on_bytes_(chunk.object().size());
        return base::ok();
    }));
    out.fill(to);
    return flush();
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
