#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/status.h"
#include "io/disk.h"
#include "storage/aborted.h"
#include "storage/cleaner/aborts.h"
#include "storage/cleaner/filter.h"
#include "storage/cleaner/key_map.h"
#include "storage/cleaner/plan.h"
#include "storage/cleaner/stream.h"
#include "storage/segment.h"

/// How a log is compacted beside appends and reads:
///
///     // on the log's shard
///     auto source = log.cleaning_source(high_watermark);
///     const Dirty dirty = log.find_dirty(high_watermark, now);
///     // on a thread that may block, a piece at a time
///     Pass pass(std::move(source), dirty, map);
///     pass.go_on(1 << 20);               // Step::copied: there is a copy for the log
///     // on the log's shard, there again, and back
///     auto swap = log.begin_swap(pass.take_copy());
///     const auto done = swap->run();
///     log.end_swap(*std::move(swap), done);
///     // and at the end, which is Step::done
///     log.set_cleaned(pass);
///
/// Appends need no pause: they are no part of the pass. A log that was truncated or emptied since
/// refuses the copies, and so does one whose retention has removed their sources: the pass is given
/// up then, and what it has replaced so far stays good.
namespace storage::cleaner {

/// What a pass reads of a log; stays good whatever becomes of the log.
struct Source {
    LogFacts facts;
    std::vector<std::shared_ptr<const io::File>> files;  // of facts.segments
    std::vector<base::TimestampMs> written_at;           // each segment's age, for retention
    std::function<ProducerTable()> producers;            // built by the pass, as it may be large
    AbortedSearch aborted;
    base::Offset settled = 0;  // see Settled
    SegmentLimits limits;
    uint32_t index_interval_bytes = 4096;
    uint64_t term = 0;  // of the log: see PartitionLog
    io::Disk* disk = nullptr;
    std::string directory;
};

/// One segment that is to take the place of those it was made of, complete and synced.
struct Copy {
    std::unique_ptr<Segment> segment;  // its file has a name of its own
    std::vector<std::shared_ptr<const io::File>> sources;
    uint64_t source_bytes = 0;
    uint64_t term = 0;
    base::Offset forgotten = 0;  // past the last tombstone or marker that it lacks; 0: none

    void discard() { segment->discard_copy(); }
};

/// One round over a log: notes the last offset of each dirty key, then copies the segments from the
/// log start on without what is superseded. On one thread at a time. A pass whose map fills up ends
/// earlier, if need be within a segment.
///
/// Errors: kDataLoss, damage that makes the log uncleanable; others are the disk's, or of a log
/// that was changed or deleted meanwhile.
class Pass {
  public:
    /// `map` outlives it.
    Pass(Source, const Dirty&, KeyMap& map);
    ~Pass();

    enum class Step : uint8_t { more, copied, done };
    /// Reads and writes on, about `most_bytes`. After `copied` the copy is to be taken.
    base::Result<Step> go_on(uint64_t most_bytes);
    Copy take_copy() { return *std::exchange(copy_, std::nullopt); }
    /// Before take_copy(): the log refuses a copy that merges segments if its start has moved into
    /// them. True: this one is discarded for that, and go_on() copies again from `log_start`.
    bool discard_copy_across(base::Offset log_start);

    /// Where the segment begins that it reads: if it is damaged, that is to be looked at.
    base::Offset reads_at() const;
    /// Read and written so far.
    uint64_t bytes() const { return bytes_; }
    /// Everything below is clean once all copies are in place. Known with the first copy.
    base::Offset end() const { return terms_.end; }
    uint64_t term() const { return source_.term; }

  private:
    /// Segments that are being copied into one.
    struct Copying;

    /// Notes the keys of the next batch; false: of the last one, or the map is full.
    base::Result<bool> read_keys();
    base::Result<bool> note_keys(const kafka::BatchView&);
    base::Result<bool> aborted(const kafka::BatchView&);
    void begin_copies();
    void plan_groups();
    /// False: there are no more.
    bool begin_next_copy();
    void release_files(const Group&);
    base::Status copy_on();
    base::Status finish_copy();

    Source source_;
    const Dirty dirty_;
    KeyMap& map_;
    Terms terms_;
    Aborts aborts_;
    uint64_t bytes_ = 0;
    size_t segment_ = 0;       // whose keys are read
    size_t noted_ = 0;         // records, by their keys
    bool dirty_stays_ = true;  // all of it, if no key came twice
    std::optional<BatchStream> stream_;
    ProducerTable producers_;
    std::optional<Filter> filter_;  // once all keys are known
    std::vector<Group> groups_;
    size_t next_group_ = 0;
    std::unique_ptr<Copying> copying_;
    std::optional<Copy> copy_;
};

}  // namespace storage::cleaner
