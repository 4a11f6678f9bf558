#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "storage/cleaner/batches.h"
#include "storage/cleaner/key_map.h"
#include "storage/partition_log.h"
#include "storage/scrub.h"

namespace storage::cleaner {

/// Faults in the inputs of a pass, which the checks must detect.
enum class Fault : uint8_t {
    none,
    uncommitted_counts,   // the pass gets the log end offset as its high watermark
    producers_unknown,    // the pass gets an empty producer table
    clock_ahead,          // the log's clock runs ahead
    segment_skipped,      // the dirty part starts too late
    copy_lost,            // a copy is not installed, but the pass still counts
    no_directory_sync,    // the disk ignores sync_directory
    replica_forgotten,    // a replica settles by its own compacted offset alone
    recovery_point_lost,  // the journal is replayed without the recovery point
    // In a set of replicas:
    returning_log_kept,     // a follower keeps its log, but needs what its leader has purged
    purged_not_inherited,   // a replica knows only what it has settled itself
    unclean_leader_trusted  // a follower keeps its log, but has purged more than its leader
};

/// A reference model of everything appended to a log.
struct Model {
    struct Batch {
        base::Offset first = 0;
        base::Offset next = 0;
        base::Bytes bytes;
        std::vector<Entry> entries;  // empty for a marker
        base::TimestampMs appended_at = 0;
        int transaction = -1;  // its number
        bool commits = false;
        bool raises_epoch = false;
    };
    std::vector<Batch> batches;
    base::Offset start = 0;
    base::Offset high_watermark = 0;

    base::Offset end() const { return batches.empty() ? 0 : batches.back().next; }
    void cut_back(base::Offset to);
    /// For each transaction that ended below the limit, whether it was committed.
    std::map<int, bool> outcomes(base::Offset limit) const;
    /// The last stable offset.
    base::Offset stable() const;
    /// The last committed value of each key below the limit.
    std::map<std::string, std::string> table(base::Offset limit) const;
};

/// The base of the cleaner's simulations: random records and transactions, their model, and the
/// trace of a run.
class Workload {
  protected:
    static constexpr int64_t retention_ms = 500;  // delete.retention.ms
    static constexpr int64_t producer_count = 3;
    static constexpr uint64_t key_count = 12;

    explicit Workload(uint64_t seed) : random_(seed), odd_(seed % 2 == 1) {}

    uint64_t below(uint64_t n) { return random_() % n; }
    bool chance(unsigned percent) { return below(100) < percent; }
    KeyMap random_map();
    void fail(const std::string& what);
    void note(const std::string& what) { trace_.push_back(what); }

    std::string key_of(uint64_t number) const;
    /// The next batch of the model.
    Model::Batch random_batch();
    /// The marker for the producer's open transaction, or nullopt if it has none.
    std::optional<Model::Batch> random_marker(int64_t producer);

    /// Replicates a random amount of what `to` lacks. Returns false if the power is off.
    bool copy(const PartitionLog& from, PartitionLog& to, base::Offset limit);
    /// Fills a repair's copy from `source` below `limit`. Returns false if that is not enough.
    bool fill(SegmentCopy&, const PartitionLog& source, base::Offset limit);
    /// Checks the log's transaction rows against its batches.
    void check_rows(const PartitionLog&, const Model& history);

    struct Writer {
        int16_t epoch = 0;
        int32_t next_sequence = 0;
        int transaction = -1;  // the open one
    };
    /// A producer's state according to the model, which excludes truncated batches.
    Writer writer(int64_t id) const;

    std::mt19937_64 random_;
    const bool odd_;  // only odd seeds use newer features, so even regression seeds stay valid
    Model model_;
    int transactions_ = 0;
    base::LeaderEpoch epoch_ = 0;
    base::TimestampMs now_ = 1'000'000;
    std::string failure_;
    std::vector<std::string> trace_;
    int steps_ = 0;
};

}  // namespace storage::cleaner
