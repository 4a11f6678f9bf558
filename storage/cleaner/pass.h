#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/io/disk.h"
#include "storage/aborted.h"
#include "storage/cleaner/aborts.h"
#include "storage/cleaner/filter.h"
#include "storage/cleaner/key_map.h"
#include "storage/cleaner/plan.h"
#include "storage/cleaner/stream.h"
#include "storage/segment.h"

/// Compaction runs concurrently with appends and reads:
///
///     // on the log's shard
///     auto source = log.compaction().source(high_watermark);
///     const Dirty dirty = log.compaction().find_dirty(high_watermark, now);
///     // on a thread that may block, in chunks
///     Pass pass(std::move(source), dirty, map);
///     pass.advance(1 << 20);             // Step::copied: a copy is ready
///     // on the log's shard, except for run(), which blocks
///     auto swap = log.compaction().begin_swap(pass.take_copy());
///     const auto done = swap->run();
///     log.compaction().end_swap(*std::move(swap), done);
///     // after Step::done
///     log.compaction().finish(pass);
///
/// Appends continue, as they are not part of the pass. The log rejects a copy if it has since been
/// truncated or emptied, or if retention has removed the copy's sources. The pass is then
/// abandoned, and the segments it has already replaced remain valid.
namespace storage::cleaner {

/// The input of a pass. It stays valid whatever happens to the log.
struct Source {
    LogFacts facts;
    std::vector<std::shared_ptr<const io::File>> files;  // of facts.segments
    std::vector<base::TimestampMs> written_at;           // each segment's age, for retention
    std::function<ProducerTable()> producers;            // built by the pass, as it may be large
    AbortedSearch aborted;
    base::Offset settled = 0;  // see Settled
    SegmentLimits limits;
    uint32_t index_interval_bytes = 4096;
    uint64_t term = 0;  // of the log: see LogCompaction
    io::Disk* disk = nullptr;
    std::string directory;
};

/// A complete, synced segment that is to replace its sources.
struct Copy {
    std::unique_ptr<Segment> segment;  // its file has a temporary name
    std::vector<std::shared_ptr<const io::File>> sources;
    uint64_t source_bytes = 0;
    uint64_t term = 0;
    base::Offset forgotten = 0;  // after the last removed tombstone or marker; 0: none

    void discard() { segment->discard_copy(); }
};

/// One compaction of a log: records the last offset of each dirty key, then copies the segments
/// from the log start without the superseded records. Not thread-safe. If the map fills up, the
/// pass ends early, possibly within a segment.
///
/// Errors: kDataLoss for damage that makes the log uncleanable. Others come from the disk, or from
/// a log that was changed or deleted meanwhile.
class Pass {
  public:
    /// `map` must outlive the pass.
    Pass(Source, const Dirty&, KeyMap& map);
    ~Pass();

    enum class Step : uint8_t { more, copied, done };
    /// Reads and writes about `max_bytes`. After `copied`, call take_copy().
    base::Result<Step> advance(uint64_t max_bytes);
    Copy take_copy() { return *std::exchange(copy_, std::nullopt); }
    /// Call before take_copy(). The log rejects a merged copy if its start has moved into the
    /// sources. Then this discards the copy and returns true, and advance() resumes at `log_start`.
    bool discard_copy_across(base::Offset log_start);

    /// The base offset of the segment being read: the one to check after kDataLoss.
    base::Offset current_segment() const;
    /// Read and written so far.
    uint64_t bytes() const { return bytes_; }
    /// The log is clean below this offset once all copies are installed. Known by the first copy.
    base::Offset end() const { return bounds_.end; }
    uint64_t term() const { return source_.term; }

  private:
    /// Segments that are being copied into one.
    struct Copying;

    /// Adds the keys of the next batch to the map. False after the last, or if the map is full.
    base::Result<bool> read_keys();
    base::Result<bool> map_keys(const kafka::BatchView&);
    base::Result<bool> aborted(const kafka::BatchView&);
    void begin_copies();
    void plan_groups();
    /// Returns false if no group is left.
    bool begin_next_copy();
    void release_files(const Group&);
    base::Status copy_step();
    base::Status finish_copy();

    Source source_;
    const Dirty dirty_;
    KeyMap& map_;
    Bounds bounds_;
    Aborts aborts_;
    uint64_t bytes_ = 0;
    size_t segment_ = 0;           // the segment whose keys are being read
    size_t mapped_records_ = 0;    // records whose keys were added to the map
    bool dirty_unchanged_ = true;  // provided that no key occurred twice
    std::optional<BatchStream> stream_;
    ProducerTable producers_;
    std::optional<Filter> filter_;  // once all keys are known
    std::vector<Group> groups_;
    size_t next_group_ = 0;
    std::unique_ptr<Copying> copying_;
    std::optional<Copy> copy_;
};

}  // namespace storage::cleaner
