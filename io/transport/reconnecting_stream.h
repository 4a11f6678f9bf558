#pragma once
#include <chrono>
#include <memory>
#include <random>
#include <string>

#include "base/backoff.h"
#include "base/function.h"
#include "base/status.h"
#include "base/time.h"
#include "io/shard.h"
#include "io/transport/call_tracker.h"
#include "io/transport/channel.h"

namespace grpc {
class ByteBuffer;
}

namespace transport {

/// A bidirectional gRPC stream to another node. Each attempt sends a hello in the metadata of the
/// call, and the stream is open once the owner has accepted the peer's response. The owner decides
/// whether and when to reconnect. Used on the home shard only.
class ReconnectingStream {
  public:
    /// Runs on the home shard. on_closed() may destroy the stream.
    class Owner {
      public:
        /// The delay of reconnect_after() has passed. May call connect().
        virtual void dial() = 0;
        /// The write for which writable() returned false has completed.
        virtual void write() = 0;
        /// The attempt failed or the stream ended. Must call reconnect_after(); until then,
        /// is_open() still says whether the stream was open.
        virtual void on_closed(const base::Status&) = 0;

      protected:
        ~Owner() = default;
    };

    /// Receives the messages of one attempt, one at a time. It may outlive the owner.
    class Reader {
      public:
        virtual ~Reader() = default;
        /// Runs on a gRPC thread, so it must not touch the owner. Returning false ends reading.
        virtual bool parse(grpc::ByteBuffer&) = 0;
        /// Passes the parsed message to the owner, on the home shard. Not called after abandon().
        virtual void deliver() = 0;
    };

    struct Options {
        const char* method;
        const char* hello_key;
        /// Its handshake_timeout also limits the time from connect() to set_open().
        ChannelOptions channel;
        /// The reason with which an attempt is cancelled after that timeout.
        base::Status timeout_error;
        base::Backoff backoff;
        unsigned jitter_seed;
    };

    ReconnectingStream(io::Shard& home, Owner&, Options);
    ~ReconnectingStream() { abandon(); }

    /// Starts an attempt on a new channel, which resolves the name again and uses the current TLS
    /// keys. `token` is held until gRPC has finished the call, which may be after this is
    /// destroyed.
    void connect(const std::string& address, const std::string& hello, std::unique_ptr<Reader>,
                 CallTracker::Token token);
    /// Completes the handshake.
    void set_open();
    /// Ends the call. on_closed() follows with `reason`, or with gRPC's status if that is OK.
    void cancel(const base::Status& reason);
    /// Ends the call, if there is one, without on_closed(). is_open() does not change.
    void abandon();

    /// Whether a call is connecting or open.
    bool has_call() const { return call_ != nullptr; }
    bool is_open() const { return open_; }
    /// Whether the handshake of the latest attempt timed out.
    bool timed_out() const { return timed_out_; }

    /// If a write is in progress, returns false and calls Owner::write() when it completes. Call
    /// it only with something to write, or the shard is woken for nothing.
    bool writable();
    /// Requires writable(). The message is lost if the stream has ended.
    void write(grpc::ByteBuffer&&);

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
    class Call;

    io::Shard& home_;
    Owner& owner_;
    const Options options_;
    Call* call_ = nullptr;  // deletes itself
    bool open_ = false;
    bool timed_out_ = false;
    base::InstantMs opened_at_ = 0;
    int failures_ = 0;  // consecutive
    std::unique_ptr<io::Timer> timer_;
    std::minstd_rand random_;
};

}  // namespace transport
