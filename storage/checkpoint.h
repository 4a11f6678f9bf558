#pragma once
#include <functional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/lineage.h"
#include "storage/producers.h"
#include "storage/transactions.h"

namespace storage {

/// Up to where a log is on disk: the offset, and where that is in the files.
struct SyncedMark {
    base::Offset offset = 0;
    base::Offset segment = 0;  // base offset of the segment that `offset` lies in or at the end of
    uint64_t position = 0;     // in that segment's file
    base::TimestampMs newest = -1;  // largest timestamp in the segment before `position`

    bool operator==(const SyncedMark&) const = default;
};

/// What the store remembers of a log. Replaced as a whole.
struct Checkpoint {
    SyncedMark recovery;  // never ahead of what is synced
    base::Offset start = 0;
    base::Offset high_watermark = 0;
    bool restarting = false;  // every segment is to go, and the log begins anew at `start`
    bool distrusted = false;  // a sync failed: what lies past `recovery` may be in memory only
    /// The row of cleaned_key() speaks of this log. A version that knows nothing of compaction
    /// drops this with the first row that it writes, and may then change what had been cleaned.
    bool cleaned = false;
    /// `high_watermark` lies past `recovery`, but the journal had synced all records below it.
    bool high_watermark_synced = false;
    /// A segment file is durable unless the row of creating_key() exists. Only set where `recovery`
    /// does not prove as much.
    bool created = false;
    std::vector<Lineage::Entry> lineage;

    std::string serialize() const;
    /// kDataLoss if it is damaged; kFailedPrecondition if a newer version wrote it.
    static base::Result<Checkpoint> parse(std::string_view);
};

/// The row that says up to where a log is compacted.
std::string serialize_cleaned(base::Offset);
/// 0 if it is damaged: then all is cleaned once more.
base::Offset parse_cleaned(std::string_view);

/// Producer state as of an offset, and where that is in the files.
struct ProducerSnapshot {
    base::Offset segment = 0;
    uint64_t position = 0;
    Producers producers;
    /// Of those that were aborted only what tells of their rows, which AbortedIndex::store() puts
    /// into the same write.
    EndedTransactions ended;

    using ReadFile = std::function<base::Result<base::Bytes>(const std::string& name)>;

    /// As the first release has it until a transaction has ended here. With `file`, the row has
    /// that name instead of the producers.
    std::string serialize(std::string_view file = {}) const;
    /// As Checkpoint::parse. A row that names a file is damaged unless that can be read.
    static base::Result<ProducerSnapshot> parse(std::string_view, const ReadFile& = nullptr);
};

/// Keys of a log's rows. All begin with row_prefix().
std::string row_prefix(const base::TopicPartition&);
std::string checkpoint_key(const base::TopicPartition&);
std::string cleaned_key(const base::TopicPartition&);
/// Where the segment ends that compaction merged last, in the form of serialize_cleaned().
std::string merged_key(const base::TopicPartition&);
std::string settled_key(const base::TopicPartition&);  // of a cleaner::Settled
/// LogCompaction::purged() as other replicas reported it, in the form of serialize_cleaned().
std::string purged_key(const base::TopicPartition&);
/// The last CopyEpochs::reversal for which the log was cut, in the form of serialize_cleaned().
std::string reversed_key(const base::TopicPartition&);
/// An empty row that exists while Log::incomplete() is true.
std::string incomplete_key(const base::TopicPartition&);
/// An empty row that exists until the directory and the first segment of a new log are durable.
std::string creating_key(const base::TopicPartition&);
/// Names a file that the log's directory must contain: see start_over() and recover_move().
std::string generation_key(const base::TopicPartition&);
/// An empty row: see hold_incomplete().
std::string held_key(const base::TopicPartition&);
/// See SegmentSummaries.
std::string summaries_key(const base::TopicPartition&);
std::string snapshot_prefix(const base::TopicPartition&);
std::string snapshot_key(const base::TopicPartition&, base::Offset);
std::string aborted_key(const base::TopicPartition&, int64_t row);
/// The offset in a snapshot's key.
std::optional<base::Offset> parse_snapshot_key(const base::TopicPartition&, std::string_view key);

}  // namespace storage
