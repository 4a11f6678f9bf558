#pragma once
#include <chrono>
#include <map>
#include <memory>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "storage/log.h"

namespace replication {

/// Writes that are in a leader's log and wait for replication, each with a timeout: produces with
/// acks=all wait for the high watermark, DeleteRecords for the low watermark. Used on one shard.
class DelayedWrites {
  public:
    using Callback = base::Function<void(kafka::Outcome<storage::Appended>)>;
    using Time = std::chrono::steady_clock::time_point;

  private:
    struct Write {
        storage::Appended appended;
        Callback done;
        std::unique_ptr<io::Timer> timer;
        Time* synced_at = nullptr;
    };
    using Writes = std::multimap<base::Offset, Write>;  // by last offset

  public:
    /// Writes whose outcome is decided. A callback may append again, so the caller collects them
    /// here and calls run() once its own state is consistent, before it returns to the event loop.
    class Completed {
      public:
        /// Calls back the successful writes, then the failed ones, each in offset order.
        void run();

      private:
        friend class DelayedWrites;
        Writes succeeded_;
        Writes failed_;
        kafka::Error error_{kafka::ErrorCode::none, {}};
    };

    DelayedWrites() = default;
    /// Timers refer to this object.
    DelayedWrites(const DelayedWrites&) = delete;
    DelayedWrites& operator=(const DelayedWrites&) = delete;

    /// The write waits for `appended.last`. After `timeout` it fails with request_timed_out.
    /// `synced_at` is for mark_synced(), and must live as long as `done`.
    void add(const storage::Appended& appended, io::Shard&, std::chrono::milliseconds timeout,
             Callback done, Time* synced_at = nullptr);
    /// Notes the time for the writes whose last offset is in [from, to).
    void mark_synced(base::Offset from, base::Offset to, Time now);
    bool empty() const { return writes_.empty(); }
    /// Completes the writes that wait for `offset` or a lower one.
    void complete_through(base::Offset offset, Completed&);
    /// The error also replaces that of the writes that have already failed in `Completed`.
    void fail_all(kafka::Error, Completed&);

  private:
    void time_out(Writes::iterator);

    Writes writes_;
};

}  // namespace replication
