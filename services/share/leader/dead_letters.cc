#include "services/share/leader/dead_letters.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "common/kafka/records/builder.h"
#include "storage/scan.h"

namespace share {

namespace {

constexpr size_t kDeadLetterBatchBytes = 256 << 10;  // a single record may exceed it
/// Upper bounds of the lengths and deltas that frame a record, and each of its headers.
constexpr size_t kRecordOverhead = 36, kHeaderOverhead = 6;

/// Adds the request's dead letters to a batch in order, until it is full.
class DeadLetterBuilder {
  public:
    DeadLetterBuilder(const DeadLetterRequest& request, std::string_view source_topic,
                      size_t max_bytes, base::TimestampMs now)
        : key_(request.key),
          source_topic_(source_topic),
          max_bytes_(max_bytes),
          now_(now),
          left_(request.letters),
          next_(left_.front().first_offset) {}

    bool done() const { return full_ || left_.empty(); }
    base::Offset next() const { return next_; }

    /// Adds the dead letters below `end`, without keys and values.
    void add_below(base::Offset end) {
        while (!done() && next_ < end) add({});
    }
    void copy_from(const kafka::BatchView& batch) {
        kafka::Decompressed decompressed;
        base::View records = batch.records();
        if (const auto codec = batch.codec(); codec && batch.compressed()) {
            auto result = kafka::decompress(*codec, records, kafka::max_decompressed_bytes);
            // The checksum was right, so no later attempt would do better.
            if (!result.ok()) return;
            decompressed = *std::move(result);
            records = decompressed.bytes();
        }
        for (kafka::RecordReader reader(batch, records); !done() && reader.next();) {
            add_below(reader.record().offset);
            if (!done() && next_ == reader.record().offset) add(reader.record());
        }
    }
    DeadLetterBatch build() && { return {std::move(builder_).build(), end_, too_large_}; }

  private:
    void add(const kafka::Record& source) {
        const DeadLetters& letters = left_.front();
        const std::string partition = std::to_string(key_.partition.index);
        const std::string offset = std::to_string(next_);
        const std::string count = std::to_string(letters.delivery_count);
        const std::array<kafka::RecordHeader, 6> headers{{
            {"__dlq.errors.topic", base::as_bytes(source_topic_)},
            {"__dlq.errors.partition", base::as_bytes(partition)},
            {"__dlq.errors.offset", base::as_bytes(offset)},
            {"__dlq.errors.group", base::as_bytes(key_.group)},
            {"__dlq.errors.delivery.count", base::as_bytes(count)},
            {"__dlq.errors.message",
             base::as_bytes(letters.rejected ? "Offset rejected by client."
                                             : "Offset delivery count exceeded the threshold.")},
        }};
        kafka::NewRecord record{now_, source.key, source.value, headers};
        const bool fits = kafka::batch_header_size + size_of(record) <= max_bytes_;
        // A key without its value would be a tombstone for earlier dead letters.
        if (!fits) record.key = record.value = std::nullopt;
        full_ = !builder_.empty() &&
                builder_.size() + size_of(record) > std::min(max_bytes_, kDeadLetterBatchBytes);
        if (full_) return;
        builder_.add(record);
        if (!fits) ++too_large_;
        end_ = ++next_;
        if (next_ <= letters.last_offset) return;
        left_ = left_.subspan(1);
        if (!left_.empty()) next_ = left_.front().first_offset;
    }

    static size_t size_of(const kafka::NewRecord& record) {
        const auto bytes = [](const std::optional<base::View>& view) {
            return view ? view->size() : 0;
        };
        size_t size = kRecordOverhead + bytes(record.key) + bytes(record.value);
        for (const auto& header : record.headers)
            size += kHeaderOverhead + header.key.size() + bytes(header.value);
        return size;
    }

    const Key& key_;
    const std::string_view source_topic_;
    const size_t max_bytes_;
    const base::TimestampMs now_;
    std::span<const DeadLetters> left_;
    base::Offset next_;
    base::Offset end_ = 0;
    size_t too_large_ = 0;
    bool full_ = false;
    kafka::BatchBuilder builder_;
};

}  // namespace

base::Result<DeadLetterBatch> build_dead_letters(const DeadLetterRequest& request,
                                                 std::string_view source_topic, size_t max_bytes,
                                                 base::TimestampMs now) {
    DeadLetterBuilder builder(request, source_topic, max_bytes, now);
    if (request.source.slices.empty()) builder.add_below(request.letters.back().last_offset + 1);
    for (const storage::FileSlice& slice : request.source.slices) {
        storage::Scan scan(*slice.file, slice.position, slice.position + slice.size,
                           storage::Scan::Depth::headers);
        while (!builder.done()) {
            ASSIGN_OR_RETURN(const bool more, scan.next());
            if (!more) break;
            if (scan.header().last_offset() < builder.next()) continue;
            ASSIGN_OR_RETURN(const base::Bytes batch,
                             storage::read_batch(*slice.file, scan.position(), scan.size()));
            builder.copy_from(kafka::BatchView(batch));
            builder.add_below(scan.header().next_offset());
        }
    }
    return std::move(builder).build();
}

}  // namespace share
