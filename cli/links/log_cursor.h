#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/function.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/partition_leaders.h"
#include "cli/cluster/position.h"

namespace cli {

/// One fetch from the leader, without retries. The last batch may be cut. kOutOfRange: the offset
/// is not in the log. kPermissionDenied: the user may not read the topic.
base::Result<base::Bytes> fetch_batches(KafkaClient&, const TopicPartition&, base::Offset,
                                        int32_t max_bytes);

/// A record or transaction marker, reduced to a hash of all that compaction leaves unchanged.
struct RecordDigest {
    base::Offset offset = 0;
    size_t hash = 0;
};

/// Reads the records and markers in a range of a partition, including aborted ones.
class LogCursor {
  public:
    /// Fetches from an offset.
    using Fetch = base::Function<base::Result<base::Bytes>(base::Offset)>;

    LogCursor(Fetch fetch, OffsetRange range) : fetch_(std::move(fetch)), unread_(range) {}

    /// Empty at the end. kDataLoss: a batch is corrupt, or not of format 2.
    base::Result<std::optional<RecordDigest>> peek();
    /// After a peek() that returned a record.
    void pop() { digests_.pop_front(); }

  private:
    base::Status read_batch();

    Fetch fetch_;
    OffsetRange unread_;
    base::Bytes fetched_;
    size_t position_ = 0;               // in fetched_
    std::deque<RecordDigest> digests_;  // of one batch
};

struct LogComparison {
    int64_t equal = 0;
    int64_t compacted = 0;   // records that only one side still has
    std::string difference;  // the first one; empty: none
};
/// Compares until the first difference. In a `compacted` topic, each side is cleaned at its own
/// pace, so a record on one side only is no difference.
base::Status compare_logs(LogCursor& source, LogCursor& copy, bool compacted, LogComparison&);

}  // namespace cli
