#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/console/search_decoder.h"
#include "broker/console/session.h"
#include "broker/console/text_search.h"
#include "common/base/function.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/records/records.h"
#include "common/kafka_client/search.h"

namespace broker::console {

/// Key, value and headers of a record; nullopt stands for null.
struct Payload {
    using Field = std::optional<std::string>;
    Field key;
    Field value;
    std::vector<std::pair<std::string, Field>> headers;
};

struct ScannedMessage {
    base::Offset offset = 0;
    base::TimestampMs timestamp = -1;
    Payload payload;
    size_t key_bytes = 0;  // in the log
    size_t value_bytes = 0;
    bool truncated = false;  // `payload` is incomplete
    bool transactional = false;
};

/// How much of each message a scan keeps.
struct PayloadLimits {
    size_t field_bytes = 0;   // of the key, and of the value
    size_t header_bytes = 0;  // of each name, and of each value
    size_t headers = 0;
};
inline constexpr PayloadLimits kPreview{4 << 10, 4 << 10, 100};
inline constexpr PayloadLimits kWholeMessage{16 << 20, 16 << 20, 10'000};

/// A record matches if it meets all conditions that are set.
struct MessageFilter {
    using Part = kafka_client::RecordPart;

    std::optional<std::string> key;  // the whole key
    std::optional<TextSearch> text;
    Part part = Part::any;  // where `text` is searched
    std::optional<base::TimestampMs> since;

    SearchDecoder keys = {};
    SearchDecoder values = {};

    /// Compares the stored bytes, and their JSON if they have a schema. The result is not final
    /// while needs_schema().
    bool matches(const kafka::Record&);
    bool needs_schema() const { return keys.missing() || values.missing(); }
};

/// The offsets from `next` up to `end` of one partition, and the matches before `next`.
struct ScanRange {
    base::PartitionIndex partition = 0;
    base::Offset next = 0;
    base::Offset end = 0;
    std::deque<ScannedMessage> messages = {};
    bool dropped = false;  // with `keep_last`: there were matches before the first of `messages`
    base::Status error = {};
};

/// A forward read of ranges of one topic. Time, bytes and records are bounded, so it may stop
/// early; another scan continues at each range's `next`.
struct Scan {
    std::string topic;
    std::vector<ScanRange> ranges;
    MessageFilter filter = {};
    bool read_committed = true;
    size_t limit = 50;  // messages of each range
    /// Reads past `limit` matches and keeps the last ones. This is how a page goes backwards.
    bool keep_last = false;
    PayloadLimits limits = kPreview;

    size_t scanned = 0;        // records
    size_t scanned_bytes = 0;  // decompressed
    size_t kept_bytes = 0;

    bool budget_used() const;
    bool is_finished(const ScanRange&) const;
    bool can_advance(const ScanRange&) const;
};

/// Advances the ranges by a response to a fetch from their `next`.
void apply_fetch(const kafka::FetchResponse&, Scan&);

/// Fetches as the console's user. Records are decompressed and searched off the event loops.
void run_scan(const Session&, Scan, base::Function<void(Scan)> done);

}  // namespace broker::console
