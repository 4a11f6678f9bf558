#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "storage/tiering/context.h"
#include "storage/tiering/names.h"

namespace tiering {

/// The leader's log, as the archiver needs it. No call blocks.
class LocalLog {
  public:
    virtual ~LocalLog() = default;

    virtual base::Offset start() const = 0;
    /// The segment that has the offset, if it is closed, on disk and below the last stable offset.
    virtual std::optional<storage::ClosedSegment> stable_segment(base::Offset) const = 0;
    virtual storage::AbortedSearch aborted(base::Offset from, base::Offset to) const = 0;
    /// The size of the segments that begin at or after the offset, or less.
    virtual uint64_t bytes_from(base::Offset) const = 0;
    /// Has the segment with this offset checked and repaired.
    virtual void suspect(base::Offset) const = 0;
};

/// Keeps the tier of a partition up to date for one leadership: uploads closed segments, applies
/// retention, and deletes garbage. It runs one task at a time, and retries each until it succeeds.
///
/// Every change writes its objects, then a new manifest, then commits, and only then deletes. So it
/// may be destroyed at any point, and a deposed leader does no harm.
class Archiver : public std::enable_shared_from_this<Archiver> {
  public:
    Archiver(Context&, Leadership, const LocalLog&);

    /// Call with each committed tier, the first time before tick().
    void update(const base::Tier&, const base::TierConfig&);
    /// Starts a task if one is due. `now` decides what has expired.
    void tick(base::TimestampMs now);

    /// Returns the current tier's manifest, or null if it has none or it is not loaded yet.
    const Bucket::ManifestPtr& manifest() const { return manifest_; }
    /// The first offset that is still to be uploaded.
    base::Offset upload_start() const;
    /// Whether the last attempt at a task that is still due has failed.
    bool is_failing() const;

  private:
    enum class Task : uint8_t {
        drop,    // forget all objects, which needs no access to the bucket
        sweep,   // delete the objects that no tier will refer to
        load,    // download the manifest
        trim,    // forget the oldest objects
        upload,  // add an object
        adopt,   // replace a chunk of the backup that the tier was restored from with an object
    };
    static constexpr std::array tasks{Task::drop, Task::sweep,  Task::load,
                                      Task::trim, Task::upload, Task::adopt};
    struct Retry {
        int failures = 0;
        base::InstantMs at = 0;
    };
    struct Change {
        base::Tier tier;
        Manifest manifest;
        Bucket::Keys garbage;  // once it is committed
    };
    struct Sweep {
        std::set<std::string> garbage;        // names
        std::vector<std::string> unread;      // the manifest and its pages
        std::optional<int64_t> next_version;  // of objects that it has to leave
    };

    /// Wraps a callback, which is then dropped if this archiver is gone, but keeps the task's
    /// memory reserved until it is called.
    template <class Callback>
    auto guarded(Callback callback) {
        return [weak = weak_from_this(), memory = memory_,
                callback = std::move(callback)](auto result) mutable {
            if (const auto self = weak.lock()) callback(std::move(result));
        };
    }
    /// Empty if the objects stay.
    std::string_view reason_to_drop() const;
    bool is_due(Task) const;
    size_t expired_entries(const Manifest&) const;
    void start_next();
    void run(Task);
    void finish(const base::Status&);
    base::Status check_bucket() const;
    void confirm_bucket(int64_t id, base::Function<void()> next);

    void drop();
    void load();
    void trim();
    void trim(Change);
    void upload();
    void add_object(Change, Entry, base::LeaderEpoch last_epoch);
    void adopt();
    void adopt_in_page(Change, size_t index);
    /// Null if there is none below `adopt_below_`.
    Entry* next_to_adopt(Manifest&) const;
    /// `next` gets the entry of the object that has the chunk's records.
    void copy_chunk(const Change&, const Entry&, base::Function<void(Entry)> next);
    void sweep();
    void sweep(const Bucket::Keys&);
    void continue_sweep(Sweep);

    Change begin_change() const;
    std::string new_name(const Change&, ObjectName::Kind, base::Offset first);
    void write_manifest(Change);
    void propose(Change);
    void send_proposal();
    void resolve_proposal();
    void report_failure(const base::Status&);

    Context& context_;
    const Leadership leadership_;
    const std::string folder_;
    const LocalLog& log_;
    base::Tier tier_;
    base::TierConfig config_;
    base::TimestampMs now_ = 0;
    Bucket::ManifestPtr manifest_;

    std::optional<Task> task_;
    std::array<Retry, tasks.size()> retries_{};
    std::unique_ptr<io::MemoryBudget::Wait> memory_wait_;
    std::shared_ptr<io::MemoryHold> memory_;
    std::optional<Change> proposal_;  // until the tier has reached its version
    std::unique_ptr<io::Timer> proposal_timer_;

    /// A sweep is due once the tier has this version.
    std::optional<int64_t> sweep_version_ = 0;
    /// Chunks are copied from the newest on. One that fails is passed over until the others are
    /// done.
    base::Offset adopt_below_ = INT64_MAX;
    /// A listing has shown that the metadata is not older than the bucket.
    bool is_bucket_checked_ = false;
    /// Where the last upload ended in its segment, which saves a search.
    struct Cursor {
        std::weak_ptr<const io::File> file;
        base::Offset offset = -1;
        uint64_t position = 0;
    } cursor_;
};

}  // namespace tiering
