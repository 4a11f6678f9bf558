#include "client/cluster/fake_partition.h"

#include <span>

#include "common/kafka/records/batch.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"

namespace client {

using kafka::ErrorCode;

int FakePartition::epoch_of(const std::string& batch) {
    if (batch.size() < kafka::batch_header_size) return -1;
    return kafka::BatchView(base::as_bytes(batch)).producer_epoch();
}

ErrorCode FakePartition::append(const std::string& bytes, int64_t& offset) {
    const kafka::BatchView batch(base::as_bytes(bytes));
    if (bytes.size() < kafka::batch_header_size || !batch.crc_ok())
        return ErrorCode::corrupt_message;
    const bool transactional = batch.transactional();
    const storage::Producers::Claim claim{.id = batch.producer_id(),
                                          .epoch = batch.producer_epoch(),
                                          .first_sequence = batch.base_sequence(),
                                          .last_sequence = batch.last_sequence(),
                                          .transactional = transactional};
    const auto known = producers_.check(
        claim, transactional ? storage::Sequences::checked_from_zero : storage::Sequences::checked);
    if (!known.ok()) return known.error().code;
    offset = *known ? (**known).first_offset : end();
    if (*known) return ErrorCode::none;
    auto& stored = log_.emplace_back(Batch{.bytes = bytes,
                                           .first = offset,
                                           .next = offset + batch.count(),
                                           .producer = claim.id.value,
                                           .open = transactional});
    kafka::BatchEditor(std::as_writable_bytes(std::span(stored.bytes))).set_base_offset(offset);
    producers_.record(claim, {.first_sequence = claim.first_sequence,
                              .last_sequence = claim.last_sequence,
                              .first_offset = stored.first,
                              .last_offset = stored.next - 1,
                              .timestamp = 0});
    return ErrorCode::none;
}

void FakePartition::end_transaction(int64_t producer, int epoch, bool commit) {
    for (auto& batch : log_) {
        if (!batch.open || batch.producer != producer) continue;
        batch.open = false;
        batch.aborted = !commit;
        producers_.record_marker(
            {.producer = {producer}, .producer_epoch = static_cast<int16_t>(epoch + 1)}, 0);
    }
}

const FakePartition::Batch* FakePartition::next(int64_t from) const {
    for (const auto& batch : log_) {
        if (batch.open) return nullptr;
        if (batch.next > from && !batch.aborted) return &batch;
    }
    return nullptr;
}

int64_t FakePartition::offset_at(int64_t time_ms) const {
    if (time_ms < 0) return 0;
    for (const auto& batch : log_)
        if (kafka::BatchView(base::as_bytes(batch.bytes)).max_timestamp() >= time_ms)
            return batch.first;
    return -1;
}

std::vector<std::string> FakePartition::values() const {
    std::vector<std::string> out;
    for (int64_t from = 0; const auto* stored = next(from); from = stored->next) {
        const kafka::BatchView batch(base::as_bytes(stored->bytes));
        const auto decompressed = kafka::decompress(*batch.codec(), batch.records(), 64 << 20);
        kafka::RecordReader records(batch, decompressed->bytes());
        while (records.next()) out.emplace_back(base::as_text(*records.record().value));
    }
    return out;
}

}  // namespace client
