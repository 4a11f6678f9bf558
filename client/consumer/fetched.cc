#include "client/consumer/fetched.h"

#include <cstring>
#include <span>
#include <utility>

#include "client/cluster/errors.h"
#include "common/kafka/records/records.h"

namespace client {

namespace {

/// The size and format of the first batch.
kafka::BatchPeek peek(const Pieces& batches) {
    std::array<std::byte, kafka::batch_peek_size> front;
    if (batches.size() < front.size()) return {};
    batches.copy(front);
    return kafka::peek_batch(front);
}

}  // namespace

void Batches::add(Header header, Pieces records) {
    int32_t remaining = kafka::BatchView(header).count();
    do {
        const auto next = kafka::next_records(records);
        const base::View bytes = contiguous(records.take(next.size));
        // The last part gets the remaining count, so that its reader detects any corruption.
        const int32_t count = records.empty() ? remaining : next.count;
        base::store_be<int32_t>(header.data() + kafka::batch_field::count, count);
        all_.push_back({header, bytes});
        remaining -= count;
    } while (!records.empty());
}

base::View Batches::contiguous(const Pieces& bytes) {
    if (const auto view = bytes.in_place(bytes.size())) return *view;
    const auto copy = allocate(bytes.size());
    bytes.copy(copy);
    return copy;
}

base::MutableView Batches::allocate(size_t size) {
    copied_ += size;
    return {copies_.emplace_back(std::make_unique_for_overwrite<std::byte[]>(size)).get(), size};
}

base::View Batches::retain(kafka::Decompressed bytes) {
    const auto size = bytes.size();
    // Copy it out of an oversized buffer, which the next batch can then reuse.
    if (bytes.room().size() > size) {
        const auto copy = allocate(size);
        if (size > 0) std::memcpy(copy.data(), bytes.bytes().data(), size);
        return copy;
    }
    copied_ += size;
    return decompressed_.emplace_back(std::move(bytes)).bytes();
}

Fetched::Fetched(std::string label, Received message, FetchReply reply, base::Offset from)
    : label_(std::move(label)),
      message_(std::move(message)),
      reply_(std::move(reply)),
      from_(from),
      remaining_(reply_.batches),
      aborted_(std::span<const AbortedTransaction>(reply_.aborted)),
      position_(from) {}

Batches Fetched::next(size_t max_copied_bytes) {
    using Found = kafka::BatchPeek::Found;
    Batches out(message_.memory);
    while (!remaining_.empty() && out.copied() < max_copied_bytes) {
        const auto found = peek(remaining_);
        const bool readable = found.found == Found::batch || found.found == Found::cut;
        if (!readable && out.all().empty()) fail("a batch has an unknown format");
        if (!readable) return out;
        if (found.size == 0 || found.size > remaining_.size()) {
            remaining_ = {};  // the next reply has the complete batch
            return out;
        }
        Pieces after = remaining_;
        const Pieces bytes = after.take(found.size);
        Batches::Header header;
        bytes.copy(header);
        const kafka::BatchView batch(header);
        // Call this for every batch: it tracks transactions as the batches go by.
        const bool aborted = aborted_.contains(batch);
        if (!aborted && !batch.control() && batch.next_offset() > from_) {
            const auto problem = prepare(header, bytes, out);
            if (!problem.empty() && out.all().empty()) fail(problem);
            if (!problem.empty()) return out;
        }
        remaining_ = after;
        position_ = batch.next_offset();
    }
    return out;
}

/// Verifies, decompresses and adds the batch. Returns an error message; empty on success.
std::string Fetched::prepare(const Batches::Header& header, Pieces batch, Batches& out) const {
    const kafka::BatchView view(header);
    Pieces checked = batch;
    checked.take(kafka::batch_field::attributes);
    if (crc32c(checked) != view.crc()) return "the checksum of a batch is wrong";
    const auto codec = view.codec();
    if (!codec) return "a batch is compressed in an unknown way";
    batch.take(kafka::batch_field::records);
    if (*codec == kafka::Codec::none) {
        out.add(header, batch);
        return {};
    }
    auto decompressed =
        kafka::decompress(*codec, out.contiguous(batch), kafka::max_decompressed_bytes);
    if (!decompressed.ok()) return base::message(decompressed.status());
    out.add(header, out.retain(*std::move(decompressed)));
    return {};
}

void Fetched::fail(const std::string& cause) const {
    throw error(label_ + " at offset " + std::to_string(position_),
                {kafka::ErrorCode::corrupt_message, cause});
}

}  // namespace client
