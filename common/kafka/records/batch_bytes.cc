#include "common/kafka/records/batch_bytes.h"

#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "common/kafka/records/batch.h"

namespace kafka {

BatchBytes::BatchBytes(base::MutableView header, std::span<const base::View> records)
    : front_(header), rest_(records), size_(header.size()) {
    CHECK(records.empty() || header.size() >= batch_header_size) << "a header that is cut";
    for (const auto& piece : records) size_ += piece.size();
}

base::Pieces BatchBytes::records() const {
    return rest_.empty() ? base::Pieces(front_.subspan(batch_field::records)) : base::Pieces(rest_);
}

uint32_t BatchBytes::checksum() const {
    uint32_t crc = base::crc32c(front_.subspan(batch_field::attributes));
    for (const auto& piece : rest_) crc = base::crc32c_extend(crc, piece);
    return crc;
}

base::Bytes BatchBytes::joined() const {
    base::Bytes out;
    out.reserve(size_);
    out.assign(front_.begin(), front_.end());
    for (const auto& piece : rest_) out.insert(out.end(), piece.begin(), piece.end());
    return out;
}

}  // namespace kafka
