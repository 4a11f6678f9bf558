#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "cli/lab/checker/history.h"
#include "cli/lab/load/shared.h"
#include "common/base/bytes.h"

namespace lab::load {

/// The effect of a value on a compacted topic.
struct KeyChange {
    uint32_t key = 0;
    bool deletes = false;
};

/// One producer with any client. It records each value that it sends, and the outcome.
class Sender {
  public:
    /// `counter` numbers the process's next value, and outlives the client.
    Sender(Shared& shared, uint32_t process, Counts& counts, uint64_t& counter)
        : shared_(shared), process_(process), counts_(counts), counter_(counter) {}
    /// Waits for pending responses, as a value without one is in doubt.
    virtual ~Sender() = default;
    Sender(const Sender&) = delete;

    void send(uint32_t partition, std::optional<KeyChange> = {});
    /// Processes responses.
    virtual void poll(int wait_ms) = 0;
    uint64_t pending() const { return pending_; }
    /// If true, the sender must be replaced.
    virtual bool broken() const { return false; }

  protected:
    /// The context that the client returns with the response.
    struct Ticket {
        uint64_t counter = 0;
        uint32_t partition = 0;
        std::optional<KeyChange> change;
        int64_t sent_ns = 0;
    };

    /// Passes the value to the client. An empty key or value means null.
    virtual void produce(Ticket*, const Partition&, base::Bytes key, base::Bytes value) = 0;
    /// Called once for each ticket, from any thread.
    void finish_send(Ticket*, Phase, int64_t offset, int code);

    Shared& shared_;
    const uint32_t process_;

  private:
    void record_event(Phase, const Ticket&, int64_t offset, int code);

    Counts& counts_;
    uint64_t& counter_;
    std::atomic<uint64_t> pending_{0};
};

/// Creates a non-transactional sender with the client that the options select.
std::unique_ptr<Sender> make_sender(Shared&, uint32_t process, Counts&, uint64_t& counter);

/// A broker rejects a batch that is larger than a segment, and segments are small in these runs.
inline constexpr size_t max_batch_bytes = 16384;

/// Limits one sender's rate. It does not catch up on sends that were missed during an outage.
class Pace {
  public:
    explicit Pace(double per_second)
        : per_second_(per_second), began_(std::chrono::steady_clock::now()) {}
    bool is_ahead();
    void count_one() { ++sent_; }

  private:
    double per_second_;
    std::chrono::steady_clock::time_point began_;
    double sent_ = 0;
};

}  // namespace lab::load
