#include "cli/records/acquired_records.h"

#include <algorithm>
#include <span>
#include <utility>

#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"

namespace cli {
namespace {

using AcquiredRange = kafka::ShareFetchResponse::AcquiredRecords;

/// Walks through the acquired offsets in ascending order, and collects their acknowledgements.
class AcquiredCursor {
  public:
    explicit AcquiredCursor(std::span<const AcquiredRange> ranges) : ranges_(ranges) {}

    /// Moves to `offset`, and returns its range; null if it is not acquired. The acquired offsets
    /// that it passes over are gaps.
    const AcquiredRange* seek(base::Offset offset) {
        for (; !ranges_.empty(); ranges_ = ranges_.subspan(1)) {
            const AcquiredRange& range = ranges_.front();
            if (offset < std::max(next_, range.first_offset)) return nullptr;
            next_ = std::max(next_, range.first_offset);
            acknowledge(std::min(offset - 1, range.last_offset), Acknowledgement::gap);
            if (offset <= range.last_offset) return &range;
        }
        return nullptr;
    }

    /// From the current offset through `last`.
    void acknowledge(base::Offset last, Acknowledgement outcome) {
        if (last < next_) return;
        const auto type = static_cast<int8_t>(outcome);
        const bool extends = !batches_.empty() && batches_.back().last_offset + 1 == next_ &&
                             batches_.back().acknowledge_types.front() == type;
        if (extends) batches_.back().last_offset = last;
        else batches_.push_back({next_, last, {type}});
        next_ = last + 1;
    }

    std::vector<kafka::AcknowledgementBatch> finish() && {
        if (!ranges_.empty()) seek(ranges_.back().last_offset + 1);
        return std::move(batches_);
    }

  private:
    std::span<const AcquiredRange> ranges_;
    base::Offset next_ = 0;  // the lowest offset that is not acknowledged
    std::vector<kafka::AcknowledgementBatch> batches_;
};

std::optional<std::string_view> field_text(const std::optional<base::View>& bytes) {
    return bytes ? std::optional(base::as_text(*bytes)) : std::nullopt;
}

void fill_view(RecordView& view, const kafka::Record& record) {
    view.offset = record.offset;
    view.timestamp = record.timestamp;
    view.key = field_text(record.key);
    view.value = field_text(record.value);
    view.headers.clear();
    for (const auto& header : record.headers)
        view.headers.push_back({header.key, field_text(header.value)});
}

base::Result<kafka::Decompressed> verified_records(const kafka::BatchView& batch) {
    const auto codec = batch.codec();
    if (!codec || !batch.crc_ok())
        return base::data_loss("the batch at offset " + std::to_string(batch.base_offset()) +
                               " is corrupt");
    return kafka::decompress(*codec, batch.records(), kafka::max_decompressed_bytes);
}

}  // namespace

base::Result<std::vector<kafka::AcknowledgementBatch>> handle_acquired_records(
    std::string_view topic, const kafka::ShareFetchResponse::PartitionData& fetched,
    base::Function<Acknowledgement(const RecordView&)> handle) {
    AcquiredCursor cursor(fetched.acquired_records);
    RecordView view;
    view.topic = topic;
    view.partition = fetched.partition_index;
    base::View bytes = fetched.records ? fetched.records->bytes() : base::View();
    while (const auto batch = kafka::take_batch(bytes)) {
        if (batch->control()) continue;
        ASSIGN_OR_RETURN(const kafka::Decompressed plain, verified_records(*batch));
        kafka::RecordReader reader(*batch, plain.bytes());
        while (reader.next()) {
            const AcquiredRange* const range = cursor.seek(reader.record().offset);
            if (range == nullptr) continue;
            fill_view(view, reader.record());
            view.delivery_count = range->delivery_count;
            cursor.acknowledge(view.offset, handle(view));
        }
        if (!reader.ok()) return base::data_loss(std::string(reader.error()));
    }
    return std::move(cursor).finish();
}

void release_instead(std::vector<kafka::AcknowledgementBatch>& batches) {
    for (auto& batch : batches)
        for (int8_t& type : batch.acknowledge_types)
            if (type != static_cast<int8_t>(Acknowledgement::gap))
                type = static_cast<int8_t>(Acknowledgement::release);
}

}  // namespace cli
