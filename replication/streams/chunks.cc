#include "replication/streams/chunks.h"

#include <algorithm>
#include <utility>

#include "common/kafka/records/batch.h"

namespace replication::streams {

namespace {

/// Whether the batch is the next, and the chunk small enough to grow by it.
bool grows_by(const Chunk& chunk, const kafka::BatchView& batch) {
    return chunk.epoch == batch.leader_epoch() && chunk.next == batch.base_offset() &&
           chunk.bytes.size() < kSmallBytes;
}

}  // namespace

base::Result<base::Slice> load(const storage::LogRead& read) {
    // Not initialised: all of it is read over.
    const std::shared_ptr<std::byte[]> memory(new std::byte[read.bytes]);
    size_t filled = 0;
    for (const auto& slice : read.slices) {
        const base::MutableView to{memory.get() + filled, slice.size};
        ASSIGN_OR_RETURN(const size_t count, slice.file->read_at(slice.position, to));
        if (count < slice.size)
            return base::data_loss(slice.file->path() + " ends before byte " +
                                   std::to_string(slice.position + slice.size));
        filled += slice.size;
    }
    return base::Slice(memory, {memory.get(), filled});
}

base::Status verify(base::View batches) {
    while (!batches.empty()) {
        const auto batch = kafka::take_batch(batches);
        if (!batch || !batch->crc_ok()) return base::data_loss("a batch with a wrong checksum");
    }
    return base::ok();
}

std::optional<Chunk> Chunks::find(const base::TopicPartition& id, base::LeaderEpoch epoch,
                                  base::Offset from) const {
    const auto found = last_.find(id);
    if (found == last_.end()) return std::nullopt;
    const Chunk& chunk = found->second.chunk;
    if (chunk.epoch != epoch || from < chunk.from || from >= chunk.next) return std::nullopt;
    if (from == chunk.from) return chunk;
    auto rest = chunk.bytes.bytes();
    while (const auto batch = kafka::take_batch(rest)) {
        if (batch->next_offset() < from) continue;
        if (batch->next_offset() > from) return std::nullopt;
        const size_t before = chunk.bytes.size() - rest.size();
        return Chunk{epoch, from, chunk.next, chunk.bytes.part(before, rest.size())};
    }
    return std::nullopt;
}

void Chunks::keep(const base::TopicPartition& id, Chunk chunk) {
    const size_t bytes = chunk.bytes.size();
    put(id, {.chunk = std::move(chunk), .bytes = bytes, .memory = nullptr, .place = {}});
}

void Chunks::add(const base::TopicPartition& id, const kafka::BatchBytes& batch, bool wanted) {
    if (batch.size() > kSmallBytes) return;
    const kafka::BatchView header(batch.front());
    const auto found = last_.find(id);
    const bool grows = found != last_.end() && grows_by(found->second.chunk, header);
    if (!grows && !wanted) return;
    Kept kept;
    if (grows) kept = found->second;
    else kept.chunk = {header.leader_epoch(), header.base_offset(), 0, {}};
    const base::View before = kept.chunk.bytes.bytes();
    const size_t size = before.size() + batch.size();
    if (kept.memory == nullptr || size > kept.bytes) {
        // Where two have come before the first was sent, more may.
        kept.bytes = before.empty() ? size : std::min(2 * size, 2 * kSmallBytes);
        const std::shared_ptr<std::byte[]> memory(new std::byte[kept.bytes]);
        std::copy(before.begin(), before.end(), memory.get());
        kept.memory = memory;
    }
    // GCC 12's std::ranges::copy would copy these one byte at a time.
    const base::View front = batch.front();
    auto* end = std::copy(front.begin(), front.end(), kept.memory.get() + before.size());
    for (const base::View piece : batch.rest()) end = std::copy(piece.begin(), piece.end(), end);
    kept.chunk.next = header.next_offset();
    kept.chunk.bytes = base::Slice(kept.memory, {kept.memory.get(), size});
    put(id, std::move(kept));
}

void Chunks::put(const base::TopicPartition& id, Kept kept) {
    if (kept.bytes > most_bytes_) return;
    const auto [at, is_new] = last_.try_emplace(id);
    kept.place = is_new ? order_.insert(order_.end(), id) : at->second.place;
    bytes_ += kept.bytes;
    bytes_ -= at->second.bytes;
    at->second = std::move(kept);
    while (bytes_ > most_bytes_) {
        const auto oldest = order_.front();
        if (oldest == id) order_.splice(order_.end(), order_, order_.begin());
        else drop(oldest);
    }
}

void Chunks::drop(const base::TopicPartition& id) {
    const auto found = last_.find(id);
    if (found == last_.end()) return;
    bytes_ -= found->second.bytes;
    order_.erase(found->second.place);
    last_.erase(found);
}

}  // namespace replication::streams
