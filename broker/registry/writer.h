#pragma once
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/registry/log.h"
#include "broker/registry/replayer.h"
#include "common/base/fair_queue.h"
#include "services/registry/api/api.h"

namespace broker::schemas {

/// Carries out this broker's changes of the registry, one at a time. A change is decided against
/// the state at some offset, and appended only if the log still ends there. If another broker was
/// first, it is decided again. Runs on one shard, which it must outlive.
class Writer {
  public:
    static constexpr size_t kMaxWaiting = 1024;
    static constexpr base::InstantMs kTimeoutMs = 10'000;

    /// kDeadlineExceeded: the change may have been applied. After other errors it was not.
    using Done = base::Function<void(base::Result<registry::api::Outcome>)>;
    /// Decides a change against a state. It calls `done` once, on the shard, and never inline.
    using Decide = std::function<void(registry::Snapshot, Done done)>;

    /// `view` is the replayer's current one. `clock` provides the records' timestamps.
    Writer(io::Shard&, Log&, const View& view, std::function<base::TimestampMs()> clock);

    /// The view must have caught up since the request arrived, because a decision without records
    /// is final. Users take turns.
    void write(const std::string& user, Decide, Done);
    /// Call with each new view.
    void on_replayed(const std::vector<BatchId>&);
    /// Fails all waiting and future changes. Stop the log too.
    void stop();

    /// Decisions that were discarded because another broker was first. Thread-safe.
    uint64_t conflicts() const { return conflicts_; }

  private:
    struct Change {
        Decide decide;
        Done done;
        base::InstantMs deadline = 0;
    };
    /// The decision of the current change, while it is not known to be in the log or to have lost.
    struct Proposal {
        registry::api::Outcome outcome;
        base::Bytes batch;
        BatchId id;
    };

    void begin_next();
    void advance();
    bool gives_way();
    void propose(registry::api::Outcome, const View& decided_on);
    void send();
    void on_appended(const base::Status&);
    void finish(base::Result<registry::api::Outcome>);
    void expire();

    io::Shard& shard_;
    Log& log_;
    const View& view_;
    const std::function<base::TimestampMs()> clock_;
    base::FairQueue<Change> waiting_;
    std::optional<Change> current_;
    uint64_t finished_ = 0;  // identifies the current change
    base::InstantMs current_since_ = 0;
    std::optional<Proposal> proposal_;
    bool deciding_ = false;
    bool sending_ = false;
    base::Offset committed_end_ = 0;  // the view must reach it before the next decision
    base::Offset gave_way_at_ = -1;
    uint64_t resets_ = 0;
    base::Status last_error_;
    std::unique_ptr<io::Timer> pause_;
    std::unique_ptr<io::Timer> deadline_timer_;
    std::atomic<uint64_t> conflicts_ = 0;
    bool stopped_ = false;
};

}  // namespace broker::schemas
