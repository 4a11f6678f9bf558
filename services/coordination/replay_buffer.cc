#include "services/coordination/replay_buffer.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/kafka/records/compression.h"

namespace coordination {

namespace {

/// The limit on a decompressed batch. Coordinators themselves never compress.

base::Status corruption_at(base::Offset offset, const std::string& reason) {
    return base::data_loss("offset " + std::to_string(offset) + ": " + reason);
}

/// Finds the records that a later record in the range replaces. The log holds every offset that a
/// group has committed since the segment began, and skipping most of them is much faster than
/// parsing and replaying them.
class ReplacedRecords {
  public:
    explicit ReplacedRecords(bool enabled) : enabled_(enabled) {}

    /// First pass: call for each batch of the range, in order.
    base::Status scan(const kafka::BatchView& batch) {
        if (!is_eligible(batch)) return base::ok();
        kafka::RecordReader reader(batch, batch.records());
        while (reader.next()) {
            const size_t number = replaced_.size();
            replaced_.push_back(false);
            if (!reader.record().key) continue;
            const auto [last, is_first] =
                last_.try_emplace(base::as_text(*reader.record().key), number);
            if (!is_first) replaced_[std::exchange(last->second, number)] = true;
        }
        return reader.ok() ? base::ok()
                           : corruption_at(batch.base_offset(), std::string(reader.error()));
    }
    /// Second pass: skips the next batch if all of its records are replaced, and returns whether it
    /// did.
    bool skip_batch(const kafka::BatchView& batch) {
        if (!is_eligible(batch)) return false;
        const auto first = replaced_.begin() + static_cast<ptrdiff_t>(next_);
        const auto end = first + batch.count();
        if (std::find(first, end, false) != end) return false;
        next_ += static_cast<size_t>(batch.count());
        return true;
    }
    /// Second pass: consumes the next record of the batch, and returns whether it is replaced.
    bool skip_record(const kafka::BatchView& batch) {
        return is_eligible(batch) && replaced_[next_++];
    }

  private:
    /// Transactional records take effect only at their marker, if ever. Coordinators don't
    /// compress.
    bool is_eligible(const kafka::BatchView& batch) const {
        return enabled_ && !batch.control() && !batch.transactional() &&
               batch.codec() == kafka::Codec::none;
    }

    const bool enabled_;
    absl::flat_hash_map<std::string_view, size_t> last_;  // the number of each key's last record
    std::vector<bool> replaced_;                          // by record number
    size_t next_ = 0;
};

base::Status add_records(const kafka::BatchView& batch, base::View records,
                         ReplacedRecords& replaced, ReplayBuffer& buffer) {
    kafka::RecordReader reader(batch, records);
    while (reader.next()) {
        if (replaced.skip_record(batch)) continue;
        const auto& record = reader.record();
        if (!record.key) return corruption_at(record.offset, "a record without a key");
        const auto status = buffer.add(batch, record);
        if (!status.ok()) return corruption_at(record.offset, base::message(status));
    }
    return reader.ok() ? base::ok()
                       : corruption_at(batch.base_offset(), std::string(reader.error()));
}

base::Status add_batch(const kafka::BatchView& batch, ReplacedRecords& replaced,
                       ReplayBuffer& buffer) {
    if (replaced.skip_batch(batch)) return base::ok();
    if (batch.control()) {
        const auto status = buffer.add_control(batch);
        return status.ok() ? status : corruption_at(batch.base_offset(), base::message(status));
    }
    const auto codec = batch.codec();
    if (!codec) return corruption_at(batch.base_offset(), "an unknown compression");
    if (*codec == kafka::Codec::none) return add_records(batch, batch.records(), replaced, buffer);
    ASSIGN_OR_RETURN(const auto plain,
                     kafka::decompress(*codec, batch.records(), kafka::max_decompressed_bytes));
    return add_records(batch, plain.bytes(), replaced, buffer);
}

/// Calls `visit` for each batch, until one fails.
base::Status for_each_batch(const std::vector<base::Bytes>& parts, auto&& visit) {
    for (base::View batches : parts)
        while (!batches.empty()) {
            const auto batch = kafka::take_batch(batches);
            if (!batch) return base::data_loss("bytes that are no record batch");
            RETURN_IF_ERROR(visit(*batch));
        }
    return base::ok();
}

}  // namespace

base::Result<Extent> read(const storage::LogRead& range, ReplayBuffer& buffer) {
    Extent extent;
    std::vector<base::Bytes> parts;
    for (const auto& slice : range.slices) {
        auto& bytes = parts.emplace_back(slice.size);
        ASSIGN_OR_RETURN(const size_t bytes_read, slice.file->read_at(slice.position, bytes));
        if (bytes_read != slice.size)
            return base::data_loss("the file of a segment is shorter than its batches");
        extent.bytes += bytes_read;
    }
    ReplacedRecords replaced(!buffer.needs_every_record());
    RETURN_IF_ERROR(for_each_batch(parts, [&](const kafka::BatchView& batch) {
        if (!batch.crc_ok())
            return corruption_at(batch.base_offset(), "a batch fails its checksum");
        return replaced.scan(batch);
    }));
    RETURN_IF_ERROR(for_each_batch(parts, [&](const kafka::BatchView& batch) {
        extent.epoch = batch.leader_epoch();
        return add_batch(batch, replaced, buffer);
    }));
    return extent;
}

}  // namespace coordination
