#pragma once
#include <optional>
#include <string>

#include "broker/console/scan.h"
#include "broker/console/session.h"

namespace broker::console {

/// Selects messages of one partition.
struct MessagesRequest {
    std::string topic;
    base::PartitionIndex partition = 0;
    /// The first offset; by default `limit` before the end.
    std::optional<base::Offset> offset;
    std::optional<base::TimestampMs> time;  // instead: start at this timestamp
    std::optional<std::string> key;         // only messages with this key
    size_t limit = 50;                      // 1 to 500
};
base::Result<MessagesRequest> parse_messages_request(const Query&);

/// api/messages: one partition, with uncommitted records. `next` is where to continue.
void list_messages(const Session&, const Query&, Reply);

/// The parameters of api/scan:
///
///     topic
///     ranges     PARTITION:FROM:END,... for up to 100 partitions
///     limit      messages of each range, 1 to 500
///     keep       first (the default) or last matches of each range
///     isolation  read_committed (the default) or read_uncommitted
///     payload    preview (the default) or whole
///     key, search, in (key, value or headers), since: see MessageFilter
base::Result<Scan> parse_scan(const Query&);

/// api/scan. Keys, values and the values of headers are in base64. `key_schema` and
/// `value_schema` are the results of MessageDecoder.
void scan_messages(const Session&, const Query&, Reply);

}  // namespace broker::console
