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

/// Faults in what a pass relies on, which the checks must notice.
enum class Fault : uint8_t {
    none,
    uncommitted_counts,   // the high watermark that it is told of is the end of the log
    producers_unknown,    // it is told of none
    clock_ahead,          // its clock is
    segment_skipped,      // the log is taken for clean further than it is
    copy_lost,            // a copy is not put in its place, and the pass counts all the same
    no_directory_sync,    // the disk forgets sync_directory
    replica_forgotten,    // what it has compacted itself is taken for what all have
    recovery_point_lost,  // a start reads the journal without it
    // In a set of replicas:
    returning_log_kept,     // a follower goes on although it needs what its leader has purged
    purged_not_inherited,   // a replica knows only what it has settled itself
    unclean_leader_trusted  // a follower goes on although it has purged more than its leader
};

/// What was appended to a log, kept by hand.
struct Model {
    struct Batch {
        base::Offset first = 0;
        base::Offset next = 0;
        base::Bytes bytes;
        std::vector<Entry> entries;  // none: a marker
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
    /// Of each transaction that ended below the limit, whether it was committed.
    std::map<int, bool> outcomes(base::Offset limit) const;
    /// The last stable offset.
    base::Offset stable() const;
    /// The last committed value of each key below the limit.
    std::map<std::string, std::string> table(base::Offset limit) const;
};

/// What the cleaner's simulations share: random records and transactions, their model, and the
/// trace of a run.
class Workload {
  protected:
    static constexpr int64_t retention_ms = 500;  // delete.retention.ms
    static constexpr int64_t producer_count = 3;
    static constexpr uint64_t key_count = 12;

    explicit Workload(uint64_t seed) : random_(seed), odd_(seed % 2 == 1) {}

    uint64_t below(uint64_t n) { return random_() % n; }
    bool chance(unsigned percent) { return below(100) < percent; }
    KeyMap drawn_map();
    void fail(const std::string& what);
    void note(const std::string& what) { trace_.push_back(what); }

    std::string key_of(uint64_t number) const;
    /// The next batch of the model.
    Model::Batch drawn_batch();
    /// The marker for the producer's open transaction; nothing if it has none.
    std::optional<Model::Batch> drawn_marker(int64_t producer);

    /// Some of what it lacks. False: the power is off.
    bool copy(const PartitionLog& from, PartitionLog& to, base::Offset limit);
    /// Fills a repair's copy with what the donor has below `limit`. False: that is not enough.
    bool fill(SegmentCopy&, const PartitionLog& donor, base::Offset limit);
    /// What the log's rows say about transactions must be true of its batches.
    void check_rows(const PartitionLog&, const Model& history);

    struct Writer {
        int16_t epoch = 0;
        int32_t next_sequence = 0;
        int transaction = -1;  // that is open
    };
    /// As the log has them now: what was cut is forgotten.
    Writer writer(int64_t id) const;

    std::mt19937_64 random_;
    const bool odd_;  // the others still do what they did when some of them found a bug
    Model model_;
    int transactions_ = 0;
    base::LeaderEpoch epoch_ = 0;
    base::TimestampMs now_ = 1'000'000;
    std::string failure_;
    std::vector<std::string> trace_;
    int steps_ = 0;
};

}  // namespace storage::cleaner
