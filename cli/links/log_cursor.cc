#include "cli/links/log_cursor.h"

#include <algorithm>

#include "absl/hash/hash.h"
#include "cli/terminal/output.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/markers.h"
#include "common/kafka/records/records.h"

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

RecordDigest digest_of(const kafka::BatchView& batch, const kafka::Record& record) {
    using enum RecordDigest::Kind;
    RecordDigest out{.offset = record.offset,
                     .hash = record_hash(batch, record),
                     .kind = record.key && record.value ? value : tombstone,
                     .key_hash = absl::HashOf(base::as_text(record.key.value_or(base::View()))),
                     .transaction = batch.transactional() ? batch.producer_id().value : -1};
    if (const auto marker = kafka::parse_marker(batch))
        out.kind = marker->committed ? commit : abort;
    return out;
}

}  // namespace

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
                digests_.push_back(digest_of(*batch, record));
        if (!reader.ok()) return corrupt("is invalid: " + std::string(reader.error()));
    }
    unread_.start = batch->next_offset();
    return base::ok();
}

void LastValues::add(const RecordDigest& record, Side side) {
    if (record.kind == RecordDigest::Kind::commit || record.kind == RecordDigest::Kind::abort) {
        const auto ended = open_.extract(record.transaction);
        if (ended.empty() || record.kind == RecordDigest::Kind::abort) return;
        for (const auto& [committed, its_side] : ended.mapped()) apply(committed, its_side);
        return;
    }
    if (record.transaction >= 0) open_[record.transaction].emplace_back(record, side);
    else apply(record, side);
}

void LastValues::apply(const RecordDigest& record, Side side) {
    const bool matches =
        record.kind != RecordDigest::Kind::value || (cut_over_ && side == Side::source);
    Value& last = last_[record.key_hash];
    if (last.offset <= record.offset) last = {record.offset, matches ? Side::both : side};
    // Only an open transaction can still bring an earlier record of the key.
    if (last.side == Side::both && record.transaction < 0 && open_.empty())
        last_.erase(record.key_hash);
}

base::Status LastValues::add_rest(LogCursor& source) {
    if (difference().empty()) return base::ok();
    for (;; source.pop()) {
        ASSIGN_OR_RETURN(const auto record, source.peek());
        if (!record) return base::ok();
        add(*record, Side::both);
    }
}

/// The source compacts no record of an open transaction, so it has ended this one.
std::string LastValues::missed_marker() const {
    for (const auto& [producer, records] : open_)
        for (const auto& [record, side] : records)
            if (side == Side::copy)
                return "the transaction of producer " + std::to_string(producer) +
                       " with the record at offset " + std::to_string(record.offset) +
                       " is open only in the copy, which has missed its marker";
    return "";
}

std::string LastValues::difference() const {
    int64_t keys = 0;
    Value first{.offset = INT64_MAX};
    for (const auto& [key, value] : last_) {
        if (value.side == Side::both) continue;
        ++keys;
        if (value.offset < first.offset) first = value;
    }
    if (keys == 0) return missed_marker();
    return "the last value differs for " + counted(keys, "key") + ": only the " +
           (first.side == Side::copy ? "copy" : "source") + " has the one at offset " +
           std::to_string(first.offset);
}

base::Status compare_logs(LogCursor& source, LogCursor& copy, bool compacted, LogComparison& out,
                          LastValues* last_values) {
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
        if (last_values != nullptr) {
            using Side = LastValues::Side;
            if (theirs.offset != offset) last_values->add(ours, Side::copy);
            else last_values->add(theirs, ours.offset == offset ? Side::both : Side::source);
        }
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
