#include "storage/cleaner/stream.h"

#include <algorithm>

namespace storage::cleaner {

namespace {

constexpr size_t stream_chunk_bytes = size_t{512} << 10;

}  // namespace

BatchStream::BatchStream(const io::File& file, uint64_t from, uint64_t to)
    : file_(file), position_(from), to_(to) {}

base::Result<base::View> BatchStream::fill(size_t size) {
    size = static_cast<size_t>(std::min<uint64_t>(size, to_ - position_));
    if (position_ < buffer_at_ || position_ + size > buffer_at_ + buffered_) {
        const size_t want = std::max(size, std::min<uint64_t>(stream_chunk_bytes, to_ - position_));
        // Shrinks the buffer again after a large batch.
        if (buffer_.size() < want || buffer_.size() > 2 * stream_chunk_bytes)
            buffer_ = base::Bytes(want);
        ASSIGN_OR_RETURN(buffered_,
                         file_.read_at(position_, base::MutableView(buffer_).first(want)));
        buffer_at_ = position_;
    }
    const auto at = static_cast<size_t>(position_ - buffer_at_);
    return base::View(buffer_).subspan(at, std::min(size, buffered_ - at));
}

base::Result<bool> BatchStream::next() {
    position_ += batch_.size();
    batch_ = kafka::BatchView({});
    if (position_ >= to_) return false;
    const auto damage = [&](const char* reason) {
        return base::data_loss(file_.path() + " at byte " + std::to_string(position_) + ": " +
                               reason);
    };
    ASSIGN_OR_RETURN(const base::View head, fill(kafka::batch_peek_size));
    const auto peek = kafka::peek_batch(head);
    if (peek.found != kafka::BatchPeek::Found::cut || peek.size == 0 ||
        peek.size < kafka::batch_header_size || peek.size > to_ - position_) {
        return damage("no whole record batch");
    }
    ASSIGN_OR_RETURN(const base::View whole, fill(peek.size));
    if (whole.size() < peek.size) return damage("the file ends early");
    const kafka::BatchView batch(whole);
    if (!batch.crc_ok()) return damage("wrong checksum");
    const bool follows = expected_ < 0 || batch.base_offset() == expected_;
    if (!follows || batch.base_offset() < 0 || batch.last_offset_delta() < 0)
        return damage("impossible offsets");
    expected_ = batch.next_offset();
    batch_ = batch;
    return true;
}

}  // namespace storage::cleaner
