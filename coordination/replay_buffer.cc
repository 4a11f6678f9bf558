#include "coordination/replay_buffer.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kafka/records/compression.h"

namespace coordination {

namespace {

/// What a coordinator's batch may take decompressed; its own are not compressed at all.
constexpr size_t decompressed_max = 256u << 20;

base::Status at(base::Offset offset, const std::string& why) {
    return base::data_loss("offset " + std::to_string(offset) + ": " + why);
}

/// Which records a later one in the range replaces. The log holds each position that a group has
/// committed since the segment began: to pass over most of them takes a small part of the time that
/// it takes to parse and replay them.
class Replaced {
  public:
    /// The batches of the range, in order. Then they are gone through once more.
    base::Status note(const kafka::BatchView& batch) {
        if (!counts(batch)) return base::ok();
        kafka::RecordReader reader(batch, batch.records());
        while (reader.next()) {
            const size_t number = replaced_.size();
            replaced_.push_back(false);
            if (!reader.record().key) continue;
            const auto [last, is_first] =
                last_.try_emplace(base::as_text(*reader.record().key), number);
            if (!is_first) replaced_[std::exchange(last->second, number)] = true;
        }
        return reader.ok() ? base::ok() : at(batch.base_offset(), std::string(reader.error()));
    }
    /// Whether all records of the next batch are: then it is done with.
    bool next(const kafka::BatchView& batch) {
        if (!counts(batch)) return false;
        const auto first = replaced_.begin() + static_cast<ptrdiff_t>(next_);
        const auto end = first + batch.count();
        if (std::find(first, end, false) != end) return false;
        next_ += static_cast<size_t>(batch.count());
        return true;
    }
    /// Whether the next record of this batch is.
    bool next_record(const kafka::BatchView& batch) { return counts(batch) && replaced_[next_++]; }

  private:
    /// What a transaction writes holds from its marker on, or never. Coordinators don't compress.
    static bool counts(const kafka::BatchView& batch) {
        return !batch.control() && !batch.transactional() && batch.codec() == kafka::Codec::none;
    }

    absl::flat_hash_map<std::string_view, size_t> last_;  // by key: its number
    std::vector<bool> replaced_;                          // by number
    size_t next_ = 0;
};

base::Status take_records(const kafka::BatchView& batch, base::View records, Replaced& replaced,
                          Excerpt& to) {
    kafka::RecordReader reader(batch, records);
    while (reader.next()) {
        if (replaced.next_record(batch)) continue;
        const auto& record = reader.record();
        if (!record.key) return at(record.offset, "a record without a key");
        const auto taken = to.take(batch, record);
        if (!taken.ok()) return at(record.offset, base::message(taken));
    }
    return reader.ok() ? base::ok() : at(batch.base_offset(), std::string(reader.error()));
}

base::Status take_batch(const kafka::BatchView& batch, Replaced& replaced, Excerpt& to) {
    if (replaced.next(batch)) return base::ok();
    if (batch.control()) {
        const auto taken = to.take_control(batch);
        return taken.ok() ? taken : at(batch.base_offset(), base::message(taken));
    }
    const auto codec = batch.codec();
    if (!codec) return at(batch.base_offset(), "an unknown compression");
    if (*codec == kafka::Codec::none) return take_records(batch, batch.records(), replaced, to);
    ASSIGN_OR_RETURN(const auto plain,
                     kafka::decompress(*codec, batch.records(), decompressed_max));
    return take_records(batch, plain.bytes(), replaced, to);
}

/// Calls `visit` for each batch, until one fails.
base::Status each_batch(const std::vector<base::Bytes>& parts, auto&& visit) {
    for (base::View batches : parts)
        while (!batches.empty()) {
            const auto batch = kafka::take_batch(batches);
            if (!batch) return base::data_loss("bytes that are no record batch");
            RETURN_IF_ERROR(visit(*batch));
        }
    return base::ok();
}

}  // namespace

base::Result<Extent> read(const storage::LogRead& range, Excerpt& to) {
    Extent extent;
    std::vector<base::Bytes> parts;
    for (const auto& slice : range.slices) {
        auto& bytes = parts.emplace_back(slice.size);
        ASSIGN_OR_RETURN(const size_t got, slice.file->read_at(slice.position, bytes));
        if (got != slice.size)
            return base::data_loss("the file of a segment is shorter than its batches");
        extent.bytes += got;
    }
    Replaced replaced;
    RETURN_IF_ERROR(each_batch(parts, [&](const kafka::BatchView& batch) {
        if (!batch.crc_ok()) return at(batch.base_offset(), "a batch fails its checksum");
        return replaced.note(batch);
    }));
    RETURN_IF_ERROR(each_batch(parts, [&](const kafka::BatchView& batch) {
        extent.epoch = batch.leader_epoch();
        return take_batch(batch, replaced, to);
    }));
    return extent;
}

}  // namespace coordination
