#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "services/coordination/coordinator_log.h"
#include "services/coordination/replay_buffer.h"

namespace coordination {

/// Identifies a write in flight. persisted() reports its outcome.
using WriteId = uint64_t;

/// The base class for the coordinator of one partition of an internal topic. While another broker
/// leads the partition, it replays records as they are committed. On becoming leader it replays up
/// to the log end offset at the time of the election, and then serves. When it loses leadership, it
/// discards its in-memory state, replays the log from the start, and begins a new incarnation.
///
/// Requests fail with `coordinator_load_in_progress` while it loads, and with `not_coordinator` if
/// the partition is not led here or its log can't be read: a damaged record is never skipped.
///
/// Subclasses interpret the records. All calls, in both directions, run on the partition's shard.
class PartitionCoordinator : public std::enable_shared_from_this<PartitionCoordinator> {
  public:
    virtual ~PartitionCoordinator();

    /// Starts as a follower.
    void start();
    /// Call when the metadata makes this broker the leader from that epoch on, and topic lookups
    /// reflect that metadata. Serving any earlier would mistake topics that are not known yet for
    /// deleted ones.
    void lead(base::LeaderEpoch);
    /// Call when the metadata no longer makes this broker the leader.
    void follow();
    /// Fails pending and future requests with `not_coordinator`. The log is not used afterwards.
    void stop();

    /// Returns `none`, `coordinator_load_in_progress` or `not_coordinator`.
    kafka::ErrorCode serving() const;
    /// Whether it is serving, or is a follower that has nearly caught up with the local log.
    bool replayed() const;

  protected:
    struct Kind {
        std::string_view topic;
        std::string_view contents;  // for log messages: "groups"
        /// Whether it keeps serving when its leader epoch rises. If not, it reloads.
        bool spans_epochs = true;
    };
    /// Describes a completed load.
    struct Load {
        base::LeaderEpoch epoch = -1;
        size_t bytes = 0;  // read from the log
        base::InstantMs duration_ms = 0;
        /// True if it has served under this leadership before, and reloaded after a failed append.
        bool is_reload = false;
    };

    /// The result of one step of a sweep.
    struct SweepStep {
        std::optional<std::string> next;  // the key to continue at; nullopt after the last step
        WriteId last_write = 0;           // 0: none. The next step waits for its outcome.
    };

    PartitionCoordinator(const Kind&, int32_t index, std::unique_ptr<CoordinatorLog>, io::Shards&,
                         int32_t load_buffer_bytes);

    /// Ends an incarnation: fails pending requests with `reason` and clears the in-memory state.
    virtual void unload(kafka::ErrorCode reason) = 0;
    /// A buffer for the next read of the log. It is replayed only in the incarnation that created
    /// it.
    virtual std::unique_ptr<ReplayBuffer> new_replay_buffer() = 0;
    /// Called once the log is replayed: activates a bounded range of keys, and returns the start of
    /// the next range. It may write. Until serve(), requests fail with
    /// `coordinator_load_in_progress` and on_timer() is not called.
    virtual std::optional<std::string> resume(const Load&, const std::string& from) = 0;
    virtual void serve(const Load&) = 0;
    /// One step of a sweep over all keys; `from` is empty in the first step only.
    virtual SweepStep sweep(const std::string& from) = 0;
    /// Appends the buffered writes.
    virtual void flush() = 0;
    /// Reports a write: without an error once it is committed, with one if it is certainly not in
    /// the log. An unknown outcome ends the incarnation instead.
    virtual void persisted(WriteId, kafka::ErrorCode) = 0;
    /// Called at the time that was passed to set_timer().
    virtual void on_timer() = 0;

    /// Increases with each reload, so that callbacks of an earlier incarnation can be ignored.
    uint64_t incarnation() const { return incarnation_; }
    io::Shard& shard() const { return shard_; }
    const CoordinatorLog& coordinator_log() const { return *log_; }
    /// The prefix of log messages.
    std::string label() const;
    /// Calls flush() after the current event loop iteration, if the coordinator is still serving.
    void flush_soon();
    void append(base::Bytes batch, std::vector<WriteId>);
    void append_marker(const kafka::TransactionMarker&, int16_t transaction_version, WriteId);
    void delete_records(base::Offset below) { log_->delete_records(below); }
    /// Starts a sweep now, or after the running one.
    void start_sweep();
    /// Destroys the state of an ended incarnation, on the thread pool if it has many keys.
    template <class State>
    void release(std::unique_ptr<State> state) {
        if (state->size() > max_keys_freed_inline) shards_.block([state = std::move(state)] {});
    }
    /// Schedules on_timer(), unless it is already due earlier.
    void set_timer(base::InstantMs at, base::InstantMs now);

  private:
    static constexpr size_t max_keys_freed_inline = 100;

    enum class Stage : uint8_t { following, loading, serving, unreadable, stopped };
    /// The progress of the replay.
    struct ReplayProgress {
        base::Offset from = 0;  // the log start offset when the replay began
        base::Offset next = 0;
        base::LeaderEpoch epoch = -1;  // of the last batch; -1: none
        size_t bytes = 0;
        uint64_t forgotten = 0;  // storage::Forgotten::times at the last check
    };

    /// Work in progress while serving.
    struct ServingState {
        bool resuming = false;
        SweepStep sweep;
        bool sweep_again = false;
        std::deque<std::pair<WriteId, kafka::ErrorCode>> outcomes;  // for persisted()
        size_t reported = 0;                                        // outcomes since the last pause
        bool reports_paused = false;
    };

    /// Runs the function in a later event loop iteration, unless the incarnation has ended.
    void defer(base::Function<void(PartitionCoordinator&)>);
    bool is_leader() const;
    bool can_keep_serving() const;
    void update_role();
    void reload(kafka::ErrorCode reason);
    void step_down();
    bool is_overtaken_by_compaction();
    void step();
    void step_soon();
    void pause(std::chrono::milliseconds);
    void watch(base::Offset);
    void on_wake();
    void read_next();
    void on_read(std::unique_ptr<ReplayBuffer>, const base::Result<Extent>&,
                 base::LeaderEpoch read_epoch, base::Offset next);
    void replay(std::unique_ptr<ReplayBuffer>);
    void on_load_error(const std::string& reason, bool damaged);
    void start_serving();
    void resume_from(const Load&, const std::string& from);
    void sweep_from(const std::string& from);
    void continue_sweep();
    CoordinatorLog::AppendDone append_callback(std::vector<WriteId>);
    void on_appended(uint64_t started_in, const std::vector<WriteId>&, kafka::ErrorCode);
    void report_outcomes();

    const Kind kind_;
    const int32_t index_;
    const std::unique_ptr<CoordinatorLog> log_;
    io::Shard& shard_;
    io::Shards& shards_;
    const uint32_t load_buffer_bytes_;
    Stage stage_ = Stage::following;
    std::optional<base::LeaderEpoch> assigned_epoch_;
    uint64_t incarnation_ = 0;

    ReplayProgress replayed_;
    base::LeaderEpoch load_epoch_ = -1;  // the epoch in which load_end_ was noted
    base::Offset load_end_ = 0;
    base::InstantMs load_start_time_ = 0;
    bool reading_ = false;
    bool damaged_ = false;  // the next record is damaged; only a leader retries it
    bool failing_ = false;  // a load error has been logged
    bool served_ = false;   // under the current leadership
    uint64_t watch_ = 0;
    std::unique_ptr<io::Timer> pause_;

    ServingState serving_;
    bool flush_posted_ = false;
    base::InstantMs timer_at_ = 0;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace coordination
