#include "storage/checkpoint.h"

#include <charconv>

#include "storage/encoding.h"

namespace storage {

namespace {

constexpr uint8_t checkpoint_format = 1;
constexpr uint8_t plain_snapshot = 1;
constexpr uint8_t snapshot_with_transactions = 2;
/// In place of the format of Producers. Releases that don't know it take the row for damaged.
constexpr char producers_in_file = 3;
constexpr int64_t most_aborted_rows = 9'999'999'999;  // as many as their keys have digits for
constexpr uint8_t restarting_flag = 1;
constexpr uint8_t distrusted_flag = 2;
constexpr uint8_t cleaned_flag = 4;
constexpr uint8_t high_watermark_synced_flag = 8;
constexpr uint8_t created_flag = 16;
constexpr uint8_t cleaned_format = 1;

std::string digits(int64_t value, size_t width) {
    const std::string text = std::to_string(value);
    return text.size() < width ? std::string(width - text.size(), '0') + text : text;
}

bool sane(const SyncedMark& m) {
    return m.segment >= 0 && m.offset >= m.segment && (m.position > 0 || m.offset == m.segment);
}

void put_ended(Encoder& out, const EndedTransactions& ended) {
    out.put<int64_t>(ended.aborted.rows());
    out.put<int64_t>(ended.aborted.stored_to());
    const auto& entries = ended.unreplicated.entries();
    out.put<uint32_t>(static_cast<uint32_t>(entries.size()));
    for (const auto& e : entries) {
        out.put<int64_t>(e.first);
        out.put<int64_t>(e.marker);
    }
}

/// Nothing if it makes no sense.
std::optional<EndedTransactions> get_ended(Decoder& in) {
    const auto rows = in.get<int64_t>();
    const auto stored_to = in.get<int64_t>();
    const auto count = in.get<uint32_t>();
    if (rows < 0 || rows > most_aborted_rows || stored_to < -1 ||
        count > UnreplicatedMarkers::max_entries) {
        return std::nullopt;
    }
    std::vector<UnreplicatedMarkers::Entry> entries;
    for (uint32_t i = 0; i < count && in.ok(); ++i) {
        const auto first = in.get<int64_t>();
        entries.push_back({first, in.get<int64_t>()});
    }
    if (!in.ok() || !UnreplicatedMarkers::valid(entries)) return std::nullopt;
    return EndedTransactions{UnreplicatedMarkers(std::move(entries)),
                             AbortedIndex(rows, stored_to)};
}

base::Result<Producers> get_producers(std::string_view text,
                                      const ProducerSnapshot::ReadFile& read_file) {
    if (!read_file || !text.starts_with(producers_in_file)) return Producers::parse(text);
    ASSIGN_OR_RETURN(const auto bytes, read_file(std::string(text.substr(1))));
    return Producers::parse(base::as_text(bytes));
}

}  // namespace

std::string Checkpoint::serialize() const {
    Encoder out;
    out.put<uint8_t>(checkpoint_format);
    out.put<uint8_t>(static_cast<uint8_t>(
        (restarting ? restarting_flag : 0) | (distrusted ? distrusted_flag : 0) |
        (cleaned ? cleaned_flag : 0) | (created ? created_flag : 0) |
        (high_watermark_synced ? high_watermark_synced_flag : 0)));
    out.put<int64_t>(recovery.offset);
    out.put<int64_t>(recovery.segment);
    out.put<uint64_t>(recovery.position);
    out.put<int64_t>(recovery.newest);
    out.put<int64_t>(start);
    out.put<int64_t>(high_watermark);
    out.put<uint32_t>(static_cast<uint32_t>(lineage.size()));
    for (const auto& e : lineage) {
        out.put<int32_t>(e.epoch);
        out.put<int64_t>(e.start);
    }
    return std::move(out).sealed();
}

base::Result<Checkpoint> Checkpoint::parse(std::string_view text) {
    static const std::string what = "checkpoint row";
    const auto damaged = [] { return base::data_loss(what + " is damaged"); };
    auto in = Decoder::unseal(text);
    if (!in) return damaged();
    RETURN_IF_ERROR(take_format(*in, checkpoint_format, what).status());
    Checkpoint out;
    const auto flags = in->get<uint8_t>();
    out.restarting = (flags & restarting_flag) != 0;
    out.distrusted = (flags & distrusted_flag) != 0;
    out.cleaned = (flags & cleaned_flag) != 0;
    out.high_watermark_synced = (flags & high_watermark_synced_flag) != 0;
    out.created = (flags & created_flag) != 0;
    out.recovery.offset = in->get<int64_t>();
    out.recovery.segment = in->get<int64_t>();
    out.recovery.position = in->get<uint64_t>();
    out.recovery.newest = in->get<int64_t>();
    out.start = in->get<int64_t>();
    out.high_watermark = in->get<int64_t>();
    const auto count = in->get<uint32_t>();
    for (uint32_t i = 0; i < count && in->ok(); ++i) {
        Lineage::Entry e;
        e.epoch = in->get<int32_t>();
        e.start = in->get<int64_t>();
        out.lineage.push_back(e);
    }
    if (!in->exhausted() || !sane(out.recovery) || out.start < 0 || !Lineage::valid(out.lineage)) {
        return damaged();
    }
    return out;
}

std::string serialize_cleaned(base::Offset offset) {
    Encoder out;
    out.put<uint8_t>(cleaned_format);
    out.put<int64_t>(offset);
    return std::move(out).sealed();
}

base::Offset parse_cleaned(std::string_view text) {
    auto in = Decoder::unseal(text);
    if (!in || in->get<uint8_t>() != cleaned_format) return 0;
    const auto offset = in->get<int64_t>();
    return in->exhausted() && offset > 0 ? offset : 0;
}

std::string ProducerSnapshot::serialize(std::string_view file) const {
    const bool plain = (!file.empty() || producers.format() == 1) && ended.aborted.rows() == 0 &&
                       ended.unreplicated.entries().empty();
    Encoder out;
    out.put<uint8_t>(plain ? plain_snapshot : snapshot_with_transactions);
    out.put<int64_t>(segment);
    out.put<uint64_t>(position);
    if (!plain) put_ended(out, ended);
    out.put(file.empty() ? producers.serialize() : producers_in_file + std::string(file));
    return std::move(out).sealed();
}

base::Result<ProducerSnapshot> ProducerSnapshot::parse(std::string_view text,
                                                       const ReadFile& read_file) {
    static const std::string what = "producer snapshot";
    auto in = Decoder::unseal(text);
    if (!in) return base::data_loss(what + " is damaged");
    ASSIGN_OR_RETURN(const uint8_t format, take_format(*in, snapshot_with_transactions, what));
    ProducerSnapshot out;
    out.segment = in->get<int64_t>();
    out.position = in->get<uint64_t>();
    if (format == snapshot_with_transactions) {
        auto ended = get_ended(*in);
        if (!ended) return base::data_loss(what + " is damaged");
        out.ended = *std::move(ended);
    }
    ASSIGN_OR_RETURN(out.producers, get_producers(in->take_rest(), read_file));
    return out;
}

std::string row_prefix(const base::TopicPartition& id) {
    return "log/" + id.topic.to_string() + "/" + digits(id.index, 10) + "/";
}

std::string checkpoint_key(const base::TopicPartition& id) { return row_prefix(id) + "checkpoint"; }

std::string cleaned_key(const base::TopicPartition& id) { return row_prefix(id) + "cleaned"; }

std::string merged_key(const base::TopicPartition& id) { return row_prefix(id) + "merged"; }

std::string settled_key(const base::TopicPartition& id) { return row_prefix(id) + "settled"; }

std::string purged_key(const base::TopicPartition& id) { return row_prefix(id) + "purged"; }

std::string reversed_key(const base::TopicPartition& id) { return row_prefix(id) + "reversed"; }

std::string incomplete_key(const base::TopicPartition& id) { return row_prefix(id) + "incomplete"; }

std::string creating_key(const base::TopicPartition& id) { return row_prefix(id) + "creating"; }

std::string generation_key(const base::TopicPartition& id) { return row_prefix(id) + "generation"; }

std::string held_key(const base::TopicPartition& id) { return row_prefix(id) + "held"; }

std::string summaries_key(const base::TopicPartition& id) { return row_prefix(id) + "summaries"; }

std::string snapshot_prefix(const base::TopicPartition& id) {
    return row_prefix(id) + "producers/";
}

std::string snapshot_key(const base::TopicPartition& id, base::Offset offset) {
    return snapshot_prefix(id) + digits(offset, 20);
}

std::string aborted_key(const base::TopicPartition& id, int64_t row) {
    return row_prefix(id) + "aborted/" + digits(row, 10);
}

std::optional<base::Offset> parse_snapshot_key(const base::TopicPartition& id,
                                               std::string_view key) {
    const std::string prefix = snapshot_prefix(id);
    if (!key.starts_with(prefix)) return std::nullopt;
    key.remove_prefix(prefix.size());
    base::Offset value = 0;
    const char* end = key.data() + key.size();
    const auto [stop, error] = std::from_chars(key.data(), end, value);
    if (key.empty() || error != std::errc() || stop != end || value < 0) return std::nullopt;
    return value;
}

}  // namespace storage
