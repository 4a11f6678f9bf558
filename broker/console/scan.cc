#include "broker/console/scan.h"

#include <algorithm>
#include <memory>

#include "broker/console/kafka_status.h"
#include "broker/console/offsets.h"
#include "common/io/shard.h"
#include "common/kafka/records/aborted_batches.h"
#include "common/kafka/records/compression.h"

namespace broker::console {

namespace {

constexpr size_t kMaxScannedRecords = 100'000;
constexpr size_t kMaxScannedBytes = 32 << 20;
constexpr size_t kMaxKeptBytes = 2 << 20;
constexpr base::InstantMs kScanTimeoutMs = 1000;
constexpr int32_t kScanFetchBytes = 1 << 20;

using FetchedPartition = kafka::FetchResponse::PartitionData;
using AbortedTransaction = kafka::FetchResponse::AbortedTransaction;

ScannedMessage copy_record(const kafka::Record& record, const PayloadLimits& limits) {
    ScannedMessage out{.offset = record.offset,
                       .timestamp = record.timestamp,
                       .payload = {},
                       .key_bytes = record.key ? record.key->size() : 0,
                       .value_bytes = record.value ? record.value->size() : 0};
    const auto prefix = [&out](std::string_view bytes, size_t max) {
        out.truncated |= bytes.size() > max;
        return std::string(bytes.substr(0, max));
    };
    const auto field = [&prefix](const std::optional<base::View>& bytes, size_t max) {
        return bytes ? Payload::Field(prefix(base::as_text(*bytes), max)) : std::nullopt;
    };
    out.payload.key = field(record.key, limits.field_bytes);
    out.payload.value = field(record.value, limits.field_bytes);
    for (const auto& header : record.headers) {
        if (out.payload.headers.size() == limits.headers) {
            out.truncated = true;
            break;
        }
        out.payload.headers.emplace_back(prefix(header.key, limits.header_bytes),
                                         field(header.value, limits.header_bytes));
    }
    return out;
}

/// Estimates the bytes that the message adds to a response.
size_t kept_size(const Payload& payload) {
    constexpr size_t per_message = 128, per_header = 32;
    const auto size = [](const Payload::Field& field) { return field ? field->size() : 0; };
    size_t out = per_message + size(payload.key) + size(payload.value);
    for (const auto& [name, value] : payload.headers) out += per_header + name.size() + size(value);
    return out;
}

void keep_match(ScannedMessage message, ScanRange& range, Scan& scan) {
    scan.kept_bytes += kept_size(message.payload);
    range.messages.push_back(std::move(message));
    if (range.messages.size() <= scan.limit) return;
    scan.kept_bytes -= kept_size(range.messages.front().payload);
    range.messages.pop_front();
    range.dropped = true;
}

/// Leaves `range.next` inside the batch if the scan stops early.
base::Status scan_batch(const kafka::BatchView& batch, ScanRange& range, Scan& scan) {
    const auto codec = batch.codec();
    if (!codec) return base::data_loss("a batch has an unknown compression type");
    kafka::Decompressed plain;
    if (*codec != kafka::Codec::none) {
        ASSIGN_OR_RETURN(plain,
                         kafka::decompress(*codec, batch.records(), kafka::max_decompressed_bytes));
    }
    const base::View records = *codec == kafka::Codec::none ? batch.records() : plain.bytes();
    kafka::RecordReader reader(batch, records);
    bool stopped = false;
    while (reader.next() && reader.record().offset < range.end) {
        const auto& record = reader.record();
        if (record.offset < range.next) continue;
        stopped = !scan.can_advance(range);
        if (stopped) break;
        const bool matches = scan.filter.matches(record);
        if (scan.filter.needs_schema()) return base::ok();
        range.next = record.offset + 1;
        ++scan.scanned;
        if (!matches) continue;
        auto message = copy_record(record, scan.limits);
        message.transactional = batch.transactional();
        keep_match(std::move(message), range, scan);
    }
    // Counted last, so that a batch above the budget is still read.
    scan.scanned_bytes += records.size();
    if (!reader.ok()) return base::data_loss(std::string(reader.error()));
    if (!stopped) range.next = std::min(batch.next_offset(), range.end);
    return base::ok();
}

base::Status scan_partition(const FetchedPartition& fetched, ScanRange& range, Scan& scan) {
    RETURN_IF_ERROR(status_of_code(fetched.error_code));
    // Below the end, a lack of records only means that other partitions filled the response.
    if (range.next >= (scan.read_committed ? fetched.last_stable_offset : fetched.high_watermark))
        return absl::OutOfRangeError("the offset is past the end of the log");
    auto transactions = fetched.aborted_transactions.value_or(std::vector<AbortedTransaction>());
    std::ranges::sort(transactions, {}, &AbortedTransaction::first_offset);
    kafka::AbortedBatches<AbortedTransaction> aborted{transactions};
    base::View bytes = fetched.records ? fetched.records->bytes() : base::View();
    while (const auto batch = kafka::take_batch(bytes)) {
        if (!scan.can_advance(range)) break;
        const bool hidden = aborted.contains(*batch) || batch->control();
        if (batch->next_offset() <= range.next) continue;
        if (hidden) range.next = std::min(batch->next_offset(), range.end);
        else RETURN_IF_ERROR(scan_batch(*batch, range, scan));
    }
    return base::ok();
}

/// Runs one fetch at a time, so that a scan holds one response, and only one thread uses it.
class ScanRun : public std::enable_shared_from_this<ScanRun> {
  public:
    ScanRun(Session session, Scan scan, base::Function<void(Scan)> done)
        : session_(std::move(session)), scan_(std::move(scan)), done_(std::move(done)) {}

    void fetch() {
        auto ranges = next_ranges();
        if (ranges.empty()) return done_(std::move(scan_));
        const auto request = request_for(ranges);
        // With later versions a follower may respond, and it may lack the newest records.
        constexpr kafka::Version leader_only_version = 10;
        session_.send<kafka::FetchResponse>(
            request, leader_only_version,
            [scan = &scan_](const kafka::FetchResponse& response) {
                apply_fetch(response, *scan);
                return response.error_code;
            },
            [self = shared_from_this(),
             ranges = std::move(ranges)](const base::Result<kafka::ErrorCode>& code) {
                const auto status = code.ok() ? status_of_code(*code) : code.status();
                for (auto* range : ranges) range->error.Update(status);
                self->resume();
            });
    }

  private:
    void resume() {
        const bool timed_out = io::monotonic_clock() - started_ > kScanTimeoutMs;
        // The next scan would need the same schema, so this one must get past its first record.
        if (scan_.filter.needs_schema() && (!timed_out || scan_.scanned == 0)) load_schema();
        else if (timed_out || scan_.budget_used()) done_(std::move(scan_));
        else fetch();
    }

    void load_schema() {
        auto* decoder = scan_.filter.keys.missing() ? &scan_.filter.keys : &scan_.filter.values;
        session_.schemas().parse({*decoder->missing()},
                                 [self = shared_from_this(), decoder](const ParsedSchemas& parsed) {
                                     decoder->add(parsed.begin()->second);
                                     self->fetch();
                                 });
    }

    /// The unfinished ranges that have the same leader as the first of them.
    std::vector<ScanRange*> next_ranges() {
        std::vector<ScanRange*> out;
        const auto leader = [this](const ScanRange& range) {
            return leader_of(session_.image(), scan_.topic, range.partition);
        };
        for (auto& range : scan_.ranges)
            if (!scan_.is_finished(range) && (out.empty() || leader(range) == leader(*out[0])))
                out.push_back(&range);
        return out;
    }

    kafka::FetchRequest request_for(const std::vector<ScanRange*>& ranges) const {
        kafka::FetchRequest request;
        request.max_bytes = kScanFetchBytes;
        request.isolation_level = scan_.read_committed ? 1 : 0;
        request.topics.push_back({.topic = scan_.topic, .topic_id = {}, .partitions = {}});
        const int32_t share = kScanFetchBytes / static_cast<int32_t>(ranges.size());
        for (const auto* range : ranges) {
            auto& partition = request.topics[0].partitions.emplace_back();
            partition.partition = range->partition;
            partition.fetch_offset = range->next;
            partition.partition_max_bytes = std::max(share, 64 << 10);
        }
        return request;
    }

    const Session session_;
    Scan scan_;
    base::Function<void(Scan)> done_;
    const base::InstantMs started_ = io::monotonic_clock();
};

}  // namespace

bool MessageFilter::matches(const kafka::Record& record) {
    if (since && record.timestamp < *since) return false;
    if (key &&
        (!record.key || (base::as_text(*record.key) != *key && keys.decode(*record.key) != key)))
        return false;
    if (!text || kafka_client::record_contains(record, text->pattern(), part)) return true;
    const auto searched = [this](Part candidate) { return part == Part::any || part == candidate; };
    const auto found_decoded = [this](const std::optional<base::View>& bytes,
                                      SearchDecoder& decoder) {
        const auto json = bytes ? decoder.decode(*bytes) : std::nullopt;
        return json && text->found_in(*json);
    };
    return (searched(Part::value) && found_decoded(record.value, values)) ||
           (searched(Part::key) && found_decoded(record.key, keys));
}

bool Scan::budget_used() const {
    const size_t decoded_bytes = filter.keys.decoded_bytes() + filter.values.decoded_bytes();
    // The first record may be decoded again once a schema is loaded.
    if (scanned > 0 && decoded_bytes >= kMaxScannedBytes) return true;
    return scanned >= kMaxScannedRecords || scanned_bytes >= kMaxScannedBytes ||
           kept_bytes >= kMaxKeptBytes;
}

bool Scan::is_finished(const ScanRange& range) const {
    return !range.error.ok() || range.next >= range.end ||
           (!keep_last && range.messages.size() >= limit);
}

bool Scan::can_advance(const ScanRange& range) const {
    return !is_finished(range) && !budget_used() && !filter.needs_schema();
}

void apply_fetch(const kafka::FetchResponse& response, Scan& scan) {
    for (const auto& topic : response.responses)
        for (const auto& fetched : topic.partitions) {
            const auto range =
                std::ranges::find(scan.ranges, fetched.partition_index, &ScanRange::partition);
            if (range != scan.ranges.end()) range->error = scan_partition(fetched, *range, scan);
        }
}

void run_scan(const Session& session, Scan scan, base::Function<void(Scan)> done) {
    std::make_shared<ScanRun>(session, std::move(scan), std::move(done))->fetch();
}

}  // namespace broker::console
