#include "client/producer/batch.h"

#include <algorithm>

#include "client/cluster/record_view.h"
#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "common/kafka/records/compression.h"

namespace client {

std::vector<BatchPtr> split(Batch& batch, size_t max_bytes) {
    const int32_t max_count = (batch.records.count() + 1) / 2;
    const auto header = header_of(batch, {});
    kafka::RecordReader reader(kafka::BatchView(header), batch.records.bytes());
    auto reports = std::exchange(batch.reports, {});
    auto report = reports.begin();
    std::vector<BatchPtr> out;
    std::vector<moldau::Header> headers;
    while (reader.next()) {
        const auto record = view_of(reader.record(), headers);
        const moldau::Message message{
            .key = record.key, .value = record.value, .headers = record.headers};
        if (out.empty() || out.back()->records.count() == max_count ||
            !out.back()->records.add(message, record.timestamp_ms)) {
            const size_t capacity = std::max(max_bytes, RecordBuffer::max_encoded_size(message));
            auto& piece = *out.emplace_back(std::make_shared<Batch>(capacity));
            piece.flush_id = batch.flush_id;
            piece.created_at = batch.created_at;
            CHECK(piece.records.add(message, record.timestamp_ms)) << "no room for a record";
        }
        if (report != reports.end() && report->first == reader.index())
            out.back()->reports.emplace_back(out.back()->records.count() - 1,
                                             std::move(report++->second));
    }
    CHECK(reader.ok()) << "the producer's own batch: " << reader.error();
    return out;
}

void compress(Batch& batch, kafka::Codec codec) {
    if (codec == kafka::Codec::none) return;
    kafka::compress({.codec = codec, .level = {}}, batch.records.bytes(), batch.compressed);
    batch.codec = codec;
}

std::array<std::byte, kafka::batch_header_size> header_of(const Batch& batch,
                                                          const ProducerState& producer_state) {
    namespace field = kafka::batch_field;
    std::array<std::byte, kafka::batch_header_size> out{};
    const auto put = [&out]<class I>(size_t at, I v) { base::store_be(out.data() + at, v); };
    const auto payload = batch.payload();
    const size_t size = out.size() + payload.size();
    put(field::length, static_cast<int32_t>(size - kafka::batch_frame_size));
    put(field::leader_epoch, int32_t{-1});
    put(field::magic, kafka::batch_magic);
    const int16_t transactional =
        producer_state.transactional ? kafka::batch_attribute::transactional : int16_t{0};
    put(field::attributes, static_cast<int16_t>(static_cast<int16_t>(batch.codec) | transactional));
    put(field::last_offset_delta, batch.records.count() - 1);
    put(field::base_timestamp, batch.records.base_timestamp());
    put(field::max_timestamp, batch.records.max_timestamp());
    put(field::producer_id, producer_state.producer.id);
    put(field::producer_epoch, producer_state.producer.epoch);
    put(field::base_sequence, producer_state.sequence);
    put(field::count, batch.records.count());
    const auto checked = base::View(out).subspan(field::attributes);
    put(field::crc, base::crc32c_extend(base::crc32c(checked), payload));
    return out;
}

}  // namespace client
