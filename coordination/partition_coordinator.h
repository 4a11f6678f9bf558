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

#include "base/bytes.h"
#include "base/ids.h"
#include "base/time.h"
#include "coordination/coordinator_log.h"
#include "coordination/replay_buffer.h"
#include "io/shard.h"
#include "kafka/errors.h"

namespace coordination {

/// Names what is on its way to the log; `persisted` reports back.
using WriteId = uint64_t;

/// Coordinates what one partition of an internal topic holds, on the partition's shard. While
/// another broker leads it, this one follows: it replays what is committed as it comes. As the
/// leader it goes on from there to where the log ended when it became that, and then serves. What
/// it has in memory beyond the log goes with the leadership: then it replays the log anew, and
/// begins another life. All calls on the shard.
///
/// Refuses with 14 while loading, and with 16 when the partition is not led here or its log can't
/// be read: a damaged record is never skipped.
///
/// What the records mean is up to those derived from it. Their functions are called on the shard.
class PartitionCoordinator : public std::enable_shared_from_this<PartitionCoordinator> {
  public:
    virtual ~PartitionCoordinator();

    /// Begins to follow.
    void start();
    /// The metadata says that this broker leads the partition, since that epoch, and whoever asks
    /// for topics is told of as much of the metadata. Before that it does not serve: it would take
    /// topics that it has not heard of yet for deleted ones.
    void lead(base::LeaderEpoch);
    /// The metadata says that it does not.
    void follow();
    /// Refuses what waits and everything from now on with 16. The journal is not used afterwards.
    void stop();

    /// none, 14 or 16.
    kafka::ErrorCode serving() const;
    /// Whether it serves, or follows and has replayed its replica's log but for the last moments.
    bool replayed() const;

  protected:
    struct Kind {
        std::string_view topic;
        std::string_view holds;  // for log messages: "groups"
        /// Whether it may serve on when its leader epoch rises. If not, another life begins.
        bool spans_epochs = true;
    };
    /// How it came to serve.
    struct Load {
        base::LeaderEpoch epoch = -1;
        size_t bytes = 0;  // of the log
        base::InstantMs took = 0;
        /// It has served since it leads, and read the log anew after a failed append.
        bool again = false;
    };

    /// What one step of a sweep has done.
    struct Swept {
        std::optional<std::string> next;  // the key to continue at; none: that was the last step
        WriteId last_write = 0;           // 0: none. The next step waits for its outcome.
    };

    PartitionCoordinator(const Kind&, int32_t index, std::unique_ptr<Journal>, io::Shards&,
                         int32_t load_buffer_bytes);

    /// A life ends: refuses what waits, and begins with nothing in memory.
    virtual void forget(kafka::ErrorCode why) = 0;
    /// For what is read next of the log. Replayed only in the life in which it was asked for.
    virtual std::unique_ptr<Excerpt> excerpt() = 0;
    /// All is replayed: takes over a bounded range of keys, and returns where the next one starts.
    /// It may write. Requests are refused with 14, and ring() is not called, until serve().
    virtual std::optional<std::string> resume(const Load&, const std::string& from) = 0;
    virtual void serve(const Load&) = 0;
    /// One step of a sweep over all keys; `from` is empty in the first step only.
    virtual Swept sweep(const std::string& from) = 0;
    /// Appends what there is to write.
    virtual void flush() = 0;
    /// Without an error once it is committed; with one if it is certainly not in the log. When that
    /// is unknown, this life ends.
    virtual void persisted(WriteId, kafka::ErrorCode) = 0;
    /// It is the time that ring_at() was given.
    virtual void ring() = 0;

    /// Counts lives: what an earlier one has begun is not this one's.
    uint64_t life() const { return life_; }
    io::Shard& shard() const { return shard_; }
    const Journal& journal() const { return *journal_; }
    /// What log messages begin with.
    std::string label() const;
    /// Calls flush(), if it still serves, after what this turn of the loop brings.
    void flush_soon();
    void append(base::Bytes batch, std::vector<WriteId>);
    void append_marker(const kafka::TransactionMarker&, int16_t transaction_version, WriteId);
    /// Now, or after the one that is running.
    void start_sweep();
    /// Destroys the state of a life that has ended; on the pool if it has many keys.
    template <class State>
    void release(std::unique_ptr<State> state) {
        if (state->size() > max_keys_freed_here) shards_.block([state = std::move(state)] {});
    }
    /// Unless it rings before that anyway.
    void ring_at(base::InstantMs at, base::InstantMs now);

  private:
    static constexpr size_t max_keys_freed_here = 100;

    enum class Stage : uint8_t { following, loading, serving, unreadable, stopped };
    /// How far the log is replayed.
    struct Replayed {
        base::Offset from = 0;  // the log's start when it began
        base::Offset next = 0;
        base::LeaderEpoch epoch = -1;  // of the last batch; -1: none
        size_t bytes = 0;
        uint64_t forgotten = 0;  // storage::Forgotten::times, when it was last looked at
    };

    /// What is in progress in the stage of serving.
    struct Service {
        bool resuming = false;
        Swept sweep;
        bool sweep_again = false;
        std::deque<std::pair<WriteId, kafka::ErrorCode>> outcomes;  // for persisted()
        size_t reported = 0;                                        // outcomes since the last pause
        bool reports_paused = false;
    };

    /// In a later turn, unless another life has begun.
    void soon(base::Function<void(PartitionCoordinator&)>);
    bool leads() const;
    bool serves_on() const;
    void take_role();
    void begin_anew(kafka::ErrorCode why);
    void step_down();
    bool overtaken();
    void step();
    void step_soon();
    void pause(std::chrono::milliseconds);
    void watch(base::Offset);
    void woken();
    void read_on();
    void take(std::unique_ptr<Excerpt>, const base::Result<Extent>&, base::LeaderEpoch read_in,
              base::Offset next);
    void replay(std::unique_ptr<Excerpt>);
    void failed(const std::string& why, bool damaged);
    void begin_to_serve();
    void resume_from(const Load&, const std::string& from);
    void sweep_from(const std::string& from);
    void continue_sweep();
    Journal::AppendDone reporting(std::vector<WriteId>);
    void appended(uint64_t life, const std::vector<WriteId>&, kafka::ErrorCode);
    void report_outcomes();

    const Kind kind_;
    const int32_t index_;
    const std::unique_ptr<Journal> journal_;
    io::Shard& shard_;
    io::Shards& shards_;
    const uint32_t load_buffer_bytes_;
    Stage stage_ = Stage::following;
    std::optional<base::LeaderEpoch> told_to_lead_;
    uint64_t life_ = 0;

    Replayed replayed_;
    base::LeaderEpoch load_epoch_ = -1;  // in which the end was taken
    base::Offset load_end_ = 0;
    base::InstantMs load_began_ = 0;
    bool reading_ = false;
    bool damaged_ = false;  // what comes next: only a leader tries it again
    bool failing_ = false;  // and has said so
    bool served_ = false;   // since it leads
    uint64_t watch_ = 0;
    std::unique_ptr<io::Timer> pause_;

    Service service_;
    bool flush_posted_ = false;
    base::InstantMs timer_at_ = 0;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace coordination
