#include "cli/links/log_cursor.h"

#include <algorithm>

#include "absl/hash/hash.h"
#include "kafka/messages/fetch.h"
#include "kafka/records/compression.h"
#include "kafka/records/records.h"

namespace cli {
namespace {

size_t record_hash(const kafka::BatchView& batch, const kafka::Record& record) {
    const auto field = [](const std::optional<base::View>& bytes) {
        return std::pair(bytes.has_value(), base::as_text(bytes.value_or(base::View())));
    };
    // Not the transactional bit, which Moldau's compaction clears and Kafka's keeps.
    size_t out = absl::HashOf(batch.producer_id().value, batch.producer_epoch(), batch.control(),
                              record.timestamp, field(record.key), field(record.value));
    for (const kafka::RecordHeader& header : record.headers)
        out = absl::HashOf(out, header.key, field(header.value));
    return out;
}

}  // namespace

base::Result<base::Bytes> fetch_batches(KafkaClient& client, const TopicPartition& partition,
                                        base::Offset offset, int32_t max_bytes) {
    constexpr kafka::Version with_topic_names = 12;
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector{partition.first}));
    const Leaders leaders = leaders_of({partition}, metadata);
    if (leaders.partitions.empty()) return absl::AbortedError(errors_text(leaders.errors));
    ASSIGN_OR_RETURN(Connection* const leader, client.broker(leaders.partitions.begin()->first));
    kafka::FetchRequest request;
    request.max_bytes = max_bytes;
    request.topics.push_back({.topic = partition.first,
                              .partitions = {{.partition = partition.second,
                                              .fetch_offset = offset,
                                              .partition_max_bytes = max_bytes}}});
    base::Bytes body;
    ASSIGN_OR_RETURN(const auto response, leader->call_into<kafka::FetchResponse>(
                                              body, request, client.deadline(), with_topic_names));
    const std::string context =
        "can't read " + partition_text(partition) + " at offset " + std::to_string(offset);
    RETURN_IF_ERROR(check_error(response.error_code, context));
    // A throttled fetch may have no partitions.
    if (response.responses.empty() || response.responses.front().partitions.empty())
        return absl::AbortedError(context + ": the response is empty");
    const auto& data = response.responses.front().partitions.front();
    if (data.error_code == kafka::ErrorCode::offset_out_of_range)
        return absl::OutOfRangeError(context + ": it is not in the log");
    if (data.error_code == kafka::ErrorCode::topic_authorization_failed)
        return absl::PermissionDeniedError(context + ": the user may not read the topic");
    RETURN_IF_ERROR(check_error(data.error_code, context));
    const base::View bytes = data.records.value_or(kafka::Records()).bytes();
    return base::Bytes(bytes.begin(), bytes.end());
}

base::Result<std::optional<RecordDigest>> LogCursor::peek() {
    while (digests_.empty() && unread_.start < unread_.end) RETURN_IF_ERROR(read_batch());
    return digests_.empty() ? std::nullopt : std::optional(digests_.front());
}

base::Status LogCursor::read_batch() {
    constexpr size_t max_decompressed_bytes = size_t{1} << 30;
    const auto corrupt = [this](const std::string& reason) {
        return base::data_loss("the batch at offset " + std::to_string(unread_.start) + " " +
                               reason);
    };
    base::View rest = base::View(fetched_).subspan(position_);
    if (kafka::peek_batch(rest).found != kafka::BatchPeek::Found::batch) {
        ASSIGN_OR_RETURN(fetched_, fetch_(unread_.start));
        rest = fetched_;
        // Kafka's compaction may leave no batch at the end of a log.
        if (rest.empty()) unread_.start = unread_.end;
        position_ = 0;
        if (rest.empty()) return base::ok();
    }
    const auto batch = kafka::take_batch(rest);
    if (!batch) return corrupt("is cut, or not of message format 2");
    position_ += batch->size();
    const auto codec = batch->codec();
    if (!codec || !batch->crc_ok()) return corrupt("is corrupt");
    if (batch->next_offset() <= unread_.start) return corrupt("was not in the response");
    if (batch->count() > 0) {
        ASSIGN_OR_RETURN(const auto records,
                         kafka::decompress(*codec, batch->records(), max_decompressed_bytes));
        kafka::RecordReader reader(*batch, records.bytes());
        while (reader.next())
            if (const kafka::Record& record = reader.record();
                record.offset >= unread_.start && record.offset < unread_.end)
                digests_.push_back({record.offset, record_hash(*batch, record)});
        if (!reader.ok()) return corrupt("is invalid: " + std::string(reader.error()));
    }
    unread_.start = batch->next_offset();
    return base::ok();
}

base::Status compare_logs(LogCursor& source, LogCursor& copy, bool compacted, LogComparison& out) {
    constexpr RecordDigest at_end{.offset = INT64_MAX};
    while (out.difference.empty()) {
        ASSIGN_OR_RETURN(const auto next_of_source, source.peek());
        ASSIGN_OR_RETURN(const auto next_of_copy, copy.peek());
        const RecordDigest theirs = next_of_source.value_or(at_end);
        const RecordDigest ours = next_of_copy.value_or(at_end);
        const base::Offset offset = std::min(theirs.offset, ours.offset);
        if (offset == at_end.offset) break;
        if (theirs.offset == offset) source.pop();
        if (ours.offset == offset) copy.pop();
        if (theirs.offset == ours.offset && theirs.hash == ours.hash) ++out.equal;
        else if (theirs.offset == ours.offset)
            out.difference = "the records at offset " + std::to_string(offset) + " differ";
        else if (compacted) ++out.compacted;
        else
            out.difference = std::string(ours.offset == offset ? "the source" : "the copy") +
                             " lacks the record at offset " + std::to_string(offset);
    }
    return base::ok();
}

}  // namespace cli
