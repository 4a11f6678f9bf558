#pragma once
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace broker::rpc {

/// Counts the calls in work, lets none in while it is closed, and waits for the last to leave.
/// gRPC calls from threads of its own, before the broker serves and after it has stopped. From any
/// thread.
///
/// One client gets at most three quarters of the places that the others leave, so one that leaks
/// calls locks nobody out. Clients are counted by a hash, which takes no lock; the few that collide
/// share a count.
class Gate {
  public:
    enum class Entry { in, closed, full, over_share };

    explicit Gate(size_t most) : most_(most) {}

    /// `client`: a hash of its name.
    Entry enter(size_t client) {
        const size_t inside = inside_.fetch_add(1) + 1;
        const size_t own = count_of(client).fetch_add(1);
        const auto entry = !open_                            ? Entry::closed
                           : inside > most_                  ? Entry::full
                           : own >= 3 * (most_ - inside + 1) ? Entry::over_share
                                                             : Entry::in;
        if (entry != Entry::in) leave(client);
        return entry;
    }
    void leave(size_t client) {
        count_of(client).fetch_sub(1);
        if (inside_.fetch_sub(1) == 1) inside_.notify_all();
    }
    void open() { open_ = true; }
    /// Nobody comes in any more.
    void close() { open_ = false; }
    /// After close(). Blocks until all have left.
    void wait() {
        for (size_t inside = inside_; inside != 0; inside = inside_) inside_.wait(inside);
    }

  private:
    std::atomic<uint32_t>& count_of(size_t client) { return counts_[client % counts_.size()]; }

    const size_t most_;
    std::array<std::atomic<uint32_t>, 16'384> counts_{};
    std::atomic<bool> open_{false};
    std::atomic<size_t> inside_{0};
};

}  // namespace broker::rpc
