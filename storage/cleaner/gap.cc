#include "storage/cleaner/gap.h"

#include <algorithm>
#include <limits>

#include "common/base/endian.h"

namespace storage::cleaner {

bool is_gap(const kafka::BatchView& batch) {
    return batch.size() == kafka::batch_header_size && batch.count() == 0 &&
           !batch.has_producer() && !batch.control();
}

bool Gap::can_extend(const kafka::BatchView& batch) const {
    return empty() || (batch.leader_epoch() == epoch_ && batch.base_offset() == next_ &&
                       batch.last_offset() - from_ <= std::numeric_limits<int32_t>::max());
}

void Gap::add(const kafka::BatchView& batch) {
    unchanged_ = empty() && is_gap(batch);
    if (empty()) {
        from_ = batch.base_offset();
        epoch_ = batch.leader_epoch();
    }
    next_ = batch.next_offset();
}

Gap::Bytes Gap::bytes() const {
    Bytes out{};
    const auto put = [&]<class I>(size_t field, I v) { base::store_be(&out[field], v); };
    put(kafka::batch_field::base_offset, from_);
    put(kafka::batch_field::length,
        static_cast<int32_t>(kafka::batch_header_size - kafka::batch_frame_size));
    put(kafka::batch_field::leader_epoch, epoch_);
    put(kafka::batch_field::magic, kafka::batch_magic);
    put(kafka::batch_field::last_offset_delta, static_cast<int32_t>(next_ - 1 - from_));
    put(kafka::batch_field::base_timestamp, int64_t{-1});
    put(kafka::batch_field::max_timestamp, int64_t{-1});
    put(kafka::batch_field::producer_id, int64_t{-1});
    put(kafka::batch_field::producer_epoch, int16_t{-1});
    put(kafka::batch_field::base_sequence, int32_t{-1});
    kafka::BatchEditor(out).update_crc();
    return out;
}

std::optional<Gap::Bytes> part_of_gap(const kafka::BatchView& batch, base::Offset from,
                                      base::Offset to) {
    const bool within = batch.base_offset() >= from && batch.next_offset() <= to;
    const bool apart = batch.base_offset() >= to || batch.next_offset() <= from;
    if (within || apart || !is_gap(batch) || !batch.crc_ok()) return std::nullopt;
    const Gap part(std::max(from, batch.base_offset()), std::min(to, batch.next_offset()),
                   batch.leader_epoch());
    return part.bytes();
}

}  // namespace storage::cleaner
