#include "storage/tiering/block.h"

#include <algorithm>
#include <utility>

#include "common/base/endian.h"

namespace tiering {

namespace {

constexpr size_t kAbortedBytes = 3 * sizeof(int64_t);

template <class Integer>
void append_be(base::Bytes& to, Integer value) {
    to.resize(to.size() + sizeof value);
    base::store_be(&to[to.size() - sizeof value], value);
}

}  // namespace

void Block::append_trailer(base::Bytes& object,
                           std::span<const storage::AbortedTransaction> aborted) {
    for (const auto& transaction : aborted) {
        append_be(object, transaction.producer.value);
        append_be(object, transaction.first);
        append_be(object, transaction.marker);
    }
    append_be(object, static_cast<uint32_t>(aborted.size()));
}

base::Status Block::take_trailer() {
    if (bytes_.size() < sizeof(uint32_t)) return base::data_loss("it is not a block");
    const size_t end = bytes_.size() - sizeof(uint32_t);
    const uint64_t size = kAbortedBytes * base::load_be<uint32_t>(&bytes_[end]);
    if (size > end) return base::data_loss("its aborted transactions are malformed");
    for (size_t at = end - size; at < end; at += kAbortedBytes) {
        const auto field = [&](size_t index) {
            return base::load_be<int64_t>(&bytes_[at + index * sizeof(int64_t)]);
        };
        aborted_.push_back({{field(0)}, field(1), field(2)});
    }
    bytes_.resize(end - size);
    return base::ok();
}

base::Result<std::shared_ptr<const Block>> Block::parse(std::string key, base::Bytes bytes) {
    auto block = std::make_shared<Block>();
    block->key_ = std::move(key);
    block->bytes_ = std::move(bytes);
    RETURN_IF_ERROR(block->take_trailer());
    base::View rest = block->bytes_;
    uint32_t position = 0;
    while (const auto batch = kafka::take_batch(rest)) {
        const auto size = static_cast<uint32_t>(batch->size());
        block->batches_.push_back({batch->next_offset(), position, size});
        position += size;
    }
    if (!rest.empty() || position == 0) return base::data_loss("its batches are malformed");
    for (const auto& transaction : block->aborted_) {
        const auto last =
            std::ranges::upper_bound(block->batches_, transaction.marker, {}, &Batch::next);
        if (last != block->batches_.end() && !block->view_of(*last).control())
            last->ends_read = true;
    }
    return block;
}

bool Block::has_records() const {
    return std::ranges::any_of(batches_, [this](const Batch& b) { return view_of(b).count() > 0; });
}

Block::Batches::const_iterator Block::batch_with(base::Offset offset) const {
    return std::ranges::upper_bound(batches_, offset, {}, &Batch::next);
}

kafka::BatchView Block::view_of(const Batch& batch) const {
    return kafka::BatchView(base::View(bytes_).subspan(batch.position, batch.size));
}

storage::LogRead Block::read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                             bool at_least_one) const {
    storage::LogRead out{.next = from};
    auto first = batch_with(from);
    const auto end = batch_with(limit);
    if (first >= end) return out;
    while (first + 1 < end && view_of(*first).count() == 0) ++first;
    for (auto batch = first; batch < end; ++batch) {
        if (uint64_t{out.bytes} + batch->size > max_bytes && !(at_least_one && batch == first))
            break;
        out.bytes += batch->size;
        out.next = batch->next;
        if (view_of(*batch).count() == 0) out.may_have_empty_batches = true;
        else out.has_record = true;
        if (batch->ends_read) break;
    }
    if (out.bytes > 0) out.slices.push_back({shared_from_this(), first->position, out.bytes});
    return out;
}

base::Result<base::TimestampMs> Block::max_timestamp(base::Offset from) const {
    base::TimestampMs largest = -1;
    for (auto batch = batch_with(from); batch < batches_.end(); ++batch) {
        const kafka::BatchView view = view_of(*batch);
        if (view.count() == 0) continue;
        if (view.base_offset() >= from) {
            largest = std::max(largest, view.max_timestamp());
            continue;
        }
        const storage::TimestampSearch search{
            {shared_from_this(), batch->position, batch->size}, largest, from, end()};
        ASSIGN_OR_RETURN(largest, search.largest());
    }
    return largest;
}

bool Block::add_searches(base::TimestampMs target, base::Offset start,
                         storage::PostponedSearches& searches) const {
    for (auto batch = batch_with(start); batch < batches_.end(); ++batch) {
        const kafka::BatchView view = view_of(*batch);
        if (view.max_timestamp() < target || view.count() == 0) continue;
        searches.push_back(
            {{shared_from_this(), batch->position, batch->size}, target, start, end()});
        // The newest record of a batch that begins before the start may be deleted.
        if (view.base_offset() >= start) return true;
    }
    return false;
}

base::Result<size_t> Block::read_at(uint64_t position, base::MutableView to) const {
    const base::View rest = base::View(bytes_).subspan(std::min<uint64_t>(position, size()));
    const size_t count = std::min(rest.size(), to.size());
    std::copy_n(rest.begin(), count, to.begin());
    return count;
}

}  // namespace tiering
