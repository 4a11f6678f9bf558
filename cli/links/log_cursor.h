#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "cli/cluster/position.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace cli {

/// A record or transaction marker, reduced to a hash of all that compaction leaves unchanged.
struct RecordDigest {
    base::Offset offset = 0;
    size_t hash = 0;
    enum class Kind : uint8_t { value, tombstone, commit, abort } kind = Kind::value;
    size_t key_hash = 0;
    int64_t transaction = -1;  // the producer's id, if it is transactional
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

/// Finds keys of a compacted partition whose last value only one side has. Compaction removes a
/// value only if it is aborted, or if a later record has its key.
class LastValues {
  public:
    enum class Side : uint8_t { both, source, copy };

    /// After a cut-over, the copy's own records may have replaced the source's values.
    explicit LastValues(bool cut_over) : cut_over_(cut_over) {}

    /// In the order of offsets.
    void add(const RecordDigest&, Side);
    /// Reads the source's records beyond the compared range, which may explain a difference.
    base::Status add_rest(LogCursor& source);
    /// Empty if there is none.
    std::string difference() const;

  private:
    struct Value {
        base::Offset offset = 0;
        Side side = Side::both;
    };
    void apply(const RecordDigest&, Side);
    std::string missed_marker() const;

    const bool cut_over_;
    std::unordered_map<size_t, Value> last_;                                        // by key
    std::unordered_map<int64_t, std::vector<std::pair<RecordDigest, Side>>> open_;  // by producer
};

struct LogComparison {
    int64_t equal = 0;
    int64_t compacted = 0;   // records that only one side still has
    std::string difference;  // the first one; empty: none
};
/// Compares until the first difference. In a `compacted` topic, each side is cleaned at its own
/// pace, so a record on one side only is no difference. `last_values` receives all records.
base::Status compare_logs(LogCursor& source, LogCursor& copy, bool compacted, LogComparison&,
                          LastValues* last_values = nullptr);

}  // namespace cli
