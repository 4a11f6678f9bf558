#pragma once
#include <atomic>
#include <future>
#include <memory>
#include <utility>

namespace transport {

/// Tracks the calls in flight, so that shutdown can refuse new ones and wait for the rest.
/// enter() and wait() are thread-safe and enter() takes no lock.
class CallTracker {
  public:
    /// A call is in flight until the last copy of its token is destroyed.
    using Token = std::shared_ptr<void>;
    enum class Start { open, closed };

    explicit CallTracker(Start start = Start::open) : open_(start == Start::open) {
        std::promise<void> drained;
        drained_ = drained.get_future().share();
        token_ = Token(this, [done = std::move(drained)](void*) mutable { done.set_value(); });
        weak_token_ = token_;
    }

    /// For a tracker that starts closed. Not after close().
    void open() { open_ = true; }
    /// Returns null unless the tracker is open.
    Token enter() const { return open_ ? weak_token_.lock() : nullptr; }
    /// Refuses new calls for good.
    void close() {
        open_ = false;
        token_.reset();
    }
    /// Blocks until close() has been called and every token is destroyed.
    void wait() const { drained_.wait(); }

  private:
    std::atomic<bool> open_;
    Token token_;                     // held until close()
    std::weak_ptr<void> weak_token_;  // never changes, so any thread may read it
    std::shared_future<void> drained_;
};

}  // namespace transport
