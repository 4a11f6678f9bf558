#pragma once
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "broker/registry/log.h"
#include "common/io/shard.h"
#include "services/registry/core/state.h"

namespace broker::schemas {

/// The registry after the records below `end`.
struct View {
    registry::Snapshot state;
    base::Offset end = 0;
    base::LeaderEpoch generation = -1;  // of the log when they were read
    bool loaded = false;                // it has reached the end of the log at least once
    uint64_t resets = 0;  // how often replay has started over, because the log had lost records
};

/// Identifies a batch in the log.
struct BatchId {
    base::Offset offset = 0;
    uint32_t crc = 0;

    bool operator==(const BatchId&) const = default;
};

/// Replays the log into a state, continuously. Runs on one shard, which it must outlive.
class Replayer {
  public:
    static constexpr base::InstantMs kCatchUpTimeoutMs = 5000;
    /// Longer than an election after a broker has died.
    static constexpr base::InstantMs kLeaderTimeoutMs = 1000;

    /// Runs work on another thread.
    using Offload = std::function<void(base::Function<void()>)>;
    /// Receives each new view, and the batches that led to it.
    using Observer = std::function<void(const View&, const std::vector<BatchId>&)>;

    Replayer(io::Shard&, Log&, Offload, Observer);

    void start();
    /// Fails all waiting and future calls. Stop the log too.
    void stop();

    const View& view() const { return view_; }
    using Done = base::Function<void(base::Result<registry::Snapshot>)>;
    using Fallback = base::Function<void(registry::Snapshot)>;
    /// Delivers a state with all records that were committed before this call. Concurrent calls
    /// share their queries of the leader. If the leader has not responded within kLeaderTimeoutMs
    /// and the view is loaded, `without_leader`, if set, gets the view's state in place of `done`.
    void catch_up(Done done, Fallback without_leader = nullptr);

  private:
    struct Waiter {
        Done done;
        base::InstantMs deadline = 0;
        uint64_t query = 0;  // the first one that began after it
        std::optional<base::Offset> end = std::nullopt;
        Fallback without_leader = nullptr;
        std::unique_ptr<io::Timer> leader_timer = nullptr;
    };
    struct Replayed {
        registry::Snapshot state;
        base::Offset end = 0;
        std::vector<BatchId> batches = {};
        base::Status status = {};
    };

    void read();
    void on_read(base::Result<Log::Chunk>);
    void read_later(const base::Status& cause);
    Replayed replay(base::View batches, base::Offset from);
    void on_replayed(Replayed, base::Offset high_watermark);
    void reset();

    void query_end();
    void on_end(const base::Result<base::Offset>&);
    void fall_back(std::list<Waiter>::iterator);
    void release_waiters();
    void fail_waiters(const base::Status&, base::InstantMs due_by);
    void watch_deadlines();

    io::Shard& shard_;
    Log& log_;
    const Offload offload_;
    const Observer observer_;
    registry::State state_;  // belongs to the other thread while a chunk is replayed
    View view_;
    int64_t read_failures_ = 0;  // in a row
    bool warned_ = false;
    std::optional<base::InstantMs> failing_since_;
    std::unique_ptr<io::Timer> read_timer_;  // set during the pause after a failure

    std::list<Waiter> waiters_;  // in the order of arrival, and so of deadlines
    uint64_t queries_ = 0;       // begun
    bool querying_ = false;      // includes the pause after a failure
    base::Status last_error_;
    std::unique_ptr<io::Timer> query_timer_;
    std::unique_ptr<io::Timer> deadline_timer_;
    bool stopped_ = false;
};

}  // namespace broker::schemas
