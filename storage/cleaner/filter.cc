#include "storage/cleaner/filter.h"

#include <algorithm>
#include <array>
#include <span>

#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/base/varint.h"

namespace storage::cleaner {

namespace {

/// More than any legitimate batch of the maximum size decompresses to.
constexpr size_t max_unpacked_bytes = size_t{1} << 30;

/// Consumes one record, including its length, from bytes that a RecordReader has validated.
base::View take_record(base::View& records) {
    base::View rest = records;
    const auto length = base::take_zigzag32(rest);
    CHECK(length && static_cast<size_t>(*length) <= rest.size());
    const size_t size = records.size() - rest.size() + static_cast<size_t>(*length);
    const base::View record = records.first(size);
    records = records.subspan(size);
    return record;
}

base::Status corrupt_batch(const kafka::BatchView& batch, std::string_view reason) {
    return base::data_loss("the batch at offset " + std::to_string(batch.base_offset()) + ": " +
                           std::string(reason));
}

}  // namespace

base::Result<Unpacked> unpack(const kafka::BatchView& batch) {
    if (!batch.compressed()) return Unpacked{batch.records(), {}};
    const auto codec = batch.codec();
    if (!codec) return corrupt_batch(batch, "unknown codec");
    auto done = kafka::decompress(*codec, batch.records(), max_unpacked_bytes);
    if (!done.ok()) return corrupt_batch(batch, base::message(done.status()));
    Unpacked out{{}, *std::move(done)};
    out.records = out.memory.bytes();
    return out;
}

Filter::Filter(const KeyMap& map, const ProducerTable& producers, const Bounds& bounds)
    : map_(map), producers_(producers), bounds_(bounds) {}

base::Result<base::View> Filter::keep(const kafka::BatchView& batch, bool aborted) {
    if (batch.base_offset() >= bounds_.end) return batch.bytes();
    if (!batch.control()) return keep_data(batch, aborted);
    const base::View kept = keep_marker(batch);
    if (kept.empty()) forgotten_ = batch.next_offset();
    return kept;
}

/// Below the settled offset, no replica still has a transactional batch.
base::View Filter::keep_marker(const kafka::BatchView& batch) const {
    const auto producer = producers_.find(batch.producer_id());
    const bool fences = producer != producers_.end() && producer->second.markers_from &&
                        batch.producer_epoch() >= *producer->second.markers_from;
    return fences || batch.last_offset() >= bounds_.settled ? batch.bytes() : base::View();
}

bool Filter::should_keep(const Candidate& record) const {
    if (record.offset >= bounds_.end) return true;
    if (!record.key) return record.offset == bounds_.last;
    const auto last = map_.last(*record.key);
    if (last && *last > record.offset) return false;
    return record.has_value || record.offset >= bounds_.settled;
}

base::Result<base::View> Filter::keep_data(const kafka::BatchView& batch, bool aborted) {
    kept_.clear();
    base::TimestampMs newest = -1;
    if (!aborted && batch.count() != 0) {
        ASSIGN_OR_RETURN(const Unpacked unpacked, unpack(batch));
        base::View rest = unpacked.records;
        kafka::RecordReader reader(batch, rest);
        for (bool more = true; more;) {
            std::array<Candidate, KeyMap::prefetch_keys> found;
            size_t count = 0;
            while (count < found.size() && (more = reader.next())) {
                const kafka::Record& r = reader.record();
                found[count++] = {take_record(rest), r.offset, r.timestamp, r.value.has_value(),
                                  r.key ? std::optional(map_.locate(*r.key)) : std::nullopt};
            }
            for (const Candidate& one : std::span(found).first(count)) {
                if (!should_keep(one)) {
                    if (!one.has_value) forgotten_ = one.offset + 1;
                    continue;
                }
                newest = std::max(newest, one.timestamp);
                kept_.push_back(one.bytes);
            }
        }
        if (!reader.ok()) return corrupt_batch(batch, reader.error());
        if (kept_.size() == static_cast<size_t>(batch.count())) return keep_all(batch);
        if (!kept_.empty()) return rebuild(batch, newest);
    }
    const auto producer = producers_.find(batch.producer_id());
    if (producer == producers_.end() || batch.base_offset() < producer->second.headers_from)
        return base::View();
    return batch.count() == 0 ? keep_all(batch) : keep_header(batch);
}

base::View Filter::keep_all(const kafka::BatchView& batch) {
    if (!batch.transactional()) return batch.bytes();
    out_.assign(batch.bytes().begin(), batch.bytes().end());
    seal(batch.count());
    return out_;
}

/// Clears the timestamps, so that a search by time does not stop at a batch without records.
base::View Filter::keep_header(const kafka::BatchView& batch) {
    const base::View header = batch.bytes().first(kafka::batch_header_size);
    out_.assign(header.begin(), header.end());
    kafka::BatchEditor editor(out_);
    editor.set_attributes(
        static_cast<int16_t>(batch.attributes() & ~kafka::batch_attribute::codec_mask));
    editor.set_base_timestamp(-1);
    editor.set_max_timestamp(-1);
    seal(0);
    return out_;
}

base::View Filter::rebuild(const kafka::BatchView& batch, base::TimestampMs newest) {
    records_.clear();
    for (const base::View record : kept_)
        records_.insert(records_.end(), record.begin(), record.end());
    const base::View header = batch.bytes().first(kafka::batch_header_size);
    out_.assign(header.begin(), header.end());
    kafka::compress({.codec = *batch.codec()}, records_, out_);
    kafka::BatchEditor editor(out_);
    editor.set_max_timestamp(newest);
    seal(static_cast<int32_t>(kept_.size()));
    return out_;
}

/// Clears the transactional bit: a replica that copies the batch must not wait for a marker.
void Filter::seal(int32_t count) {
    const size_t length = out_.size() - kafka::batch_frame_size;
    CHECK(length <= std::numeric_limits<int32_t>::max()) << "a batch counts its bytes in 31 bits";
    base::store_be(out_.data() + kafka::batch_field::length, static_cast<int32_t>(length));
    base::store_be(out_.data() + kafka::batch_field::count, count);
    kafka::BatchEditor editor(out_);
    const int attributes = editor.view().attributes();
    editor.set_attributes(
        static_cast<int16_t>(attributes & ~kafka::batch_attribute::transactional));
    editor.update_crc();
}

}  // namespace storage::cleaner
