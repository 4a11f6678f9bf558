#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/base/backoff.h"
#include "common/base/function.h"
#include "common/base/lifetime.h"
#include "common/base/status.h"
#include "common/base/text_slice.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/io/transport/direct/call.h"

namespace transport {

/// A bidirectional gRPC stream to another node. Each attempt sends a hello in the metadata of the
/// call, and the stream is open once the owner has accepted the peer's response. The owner decides
/// whether and when to reconnect. Used on the home shard only.
class ReconnectingStream final : private DirectCall::Events {
  public:
    /// Runs on the home shard. on_message() and on_closed() may destroy the stream.
    class Owner {
      public:
        /// The delay of reconnect_after() has passed. May call connect().
        virtual void dial() = 0;
        /// The message is valid until this returns.
        virtual void on_message(base::View) = 0;
        /// The write for which writable() returned false has completed, or a scheduled one is due.
        virtual void write() = 0;
        /// The attempt failed or the stream ended. Must call reconnect_after(); until then,
        /// is_open() still says whether the stream was open.
        virtual void on_closed(const base::Status&) = 0;

      protected:
        ~Owner() = default;
    };

    struct Options {
        /// Its handshake_timeout also limits the time from connect() to set_open().
        DirectCall::Options call;
        std::shared_ptr<const Security> security = nullptr;  // null: plaintext
        std::optional<uint32_t> shard = std::nullopt;        // see DirectCall::Target
        base::Backoff backoff;
        unsigned jitter_seed;
    };

    ReconnectingStream(io::Shard& home, Owner&, Options);

    /// Starts an attempt, which resolves the name again and uses the current TLS keys.
    void connect(const std::string& address, std::string hello);
    /// Completes the handshake.
    void set_open();
    /// Ends the call. on_closed() follows with `reason`, unless the call had ended.
    void cancel(const base::Status& reason) { call_->cancel(reason); }
    /// Ends the call, if there is one, without on_closed(). is_open() does not change.
    void abandon() { call_.reset(); }

    /// Whether a call is connecting or open.
    bool has_call() const { return call_.has_value(); }
    bool is_open() const { return open_; }
    /// Whether the handshake of the latest attempt timed out.
    bool timed_out() const { return timed_out_; }

    /// If a write is in progress, returns false and calls Owner::write() when it completes.
    bool writable() { return open_ && call_ && call_->writable(); }
    /// Requires writable(). The message is lost if the stream has ended.
    void write(std::string message) { call_->write({base::slice_of(std::move(message))}); }
    /// Calls Owner::write() in a later turn, so that one message carries all of this turn's.
    void schedule_write();
    /// See DirectCall. A new attempt is not paused.
    void set_paused(bool paused) {
        if (call_) call_->set_paused(paused);
    }

    enum class Retry {
        backoff,      // at once after the first failure, then with exponential backoff
        immediately,  // the peer is known to be up
        slowly,       // after the maximum backoff
    };
    /// Counts a failure and returns the delay before the next attempt, with up to half taken off as
    /// jitter. The count restarts if the stream was open for at least the initial backoff.
    std::chrono::milliseconds next_delay(Retry);
    void reset_backoff() { failures_ = 0; }
    /// Marks the stream as closed, and calls Owner::dial() after `delay`.
    void reconnect_after(std::chrono::milliseconds delay);

    /// The stream has one timer: this replaces the handshake timeout or the pending reconnect.
    void set_timer(std::chrono::milliseconds delay, base::Function<void()>);
    void cancel_timer() { timer_.reset(); }
    bool has_timer() const { return timer_ != nullptr; }

  private:
    void on_message(base::View message) override { owner_.on_message(message); }
    void on_writable() override { owner_.write(); }
    void on_closed(const base::Status&) override;

    io::Shard& home_;
    Owner& owner_;
    const Options options_;
    std::optional<DirectCall> call_;
    bool open_ = false;
    bool timed_out_ = false;
    base::InstantMs opened_at_ = 0;
    int failures_ = 0;  // consecutive
    std::unique_ptr<io::Timer> timer_;
    std::minstd_rand random_;
    bool is_write_scheduled_ = false;
    base::Lifetime lifetime_;
};

}  // namespace transport
