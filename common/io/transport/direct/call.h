#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/direct/service.h"

namespace transport {

/// A bidirectional gRPC call on a connection of its own. Its shard reads and
/// writes the socket, so a message never changes threads (decision 35). The peer may be any gRPC
/// implementation. Used on its shard only; destroying it closes the connection without an event.
class DirectCall {
  public:
    /// Called from the event loop, never inside a method of the call. Each may destroy the call.
    class Events {
      public:
        /// On a server: the client is authorized. This precedes all messages.
        virtual void on_hello(const std::string& /*hello*/) {}
        /// The message is valid until this returns.
        virtual void on_message(base::View) = 0;
        /// On a server: the client has sent its last message. If this returns true, the call stays
        /// open until finish(); otherwise it finishes with OK.
        virtual bool on_half_close() { return false; }
        /// writable() has returned false, and is true now.
        virtual void on_writable() = 0;
        /// The last event: the server's status, or why the connection failed or was closed.
        virtual void on_closed(const base::Status&) = 0;

      protected:
        ~Events() = default;
    };

    struct Options {
        const char* method;
        /// The key of the client's hello in the call's metadata. It ends with "-bin". Empty on
        /// a server: the method has no hello.
        const char* hello_key;
        /// A larger message from the peer ends the call with kResourceExhausted.
        size_t max_message_bytes;
        /// Limits the TLS handshake, and on a server the time until the hello.
        std::chrono::milliseconds handshake_timeout{3000};
        /// A peer that is silent for the time is pinged, and must respond within the timeout.
        std::chrono::milliseconds keepalive_time{2000};
        std::chrono::milliseconds keepalive_timeout{2000};
        /// On a client: only TCP limits the server's bytes in flight, and its window follows the
        /// bandwidth and the delay of the link. set_withholds_window() then has no effect.
        bool has_open_window = false;
    };

    struct Target {
        std::string address;                                 // HOST:PORT
        std::shared_ptr<const Security> security = nullptr;  // null: plaintext
        /// Set if the method has a DirectService: the server's shard that should serve the call.
        std::optional<uint32_t> shard = std::nullopt;
    };

    /// Starts a call as its client. The events outlive the call.
    DirectCall(io::Shard&, Events&, const Options&, Target, std::string hello);
    /// Serves a call. One of another method, or of an unauthorized client, is rejected.
    DirectCall(io::Shard&, Events&, const Options&, DirectSocket);
    ~DirectCall();
    DirectCall(const DirectCall&) = delete;
    DirectCall& operator=(const DirectCall&) = delete;

    /// Whether the call is connected and the socket has taken the previous message.
    bool writable();
    /// Requires writable(). The message is the concatenation of the pieces.
    void write(std::vector<base::Slice> pieces);
    /// While paused, the socket is not read, and the peer's silence does not end the call. Messages
    /// of a read that has begun are still delivered.
    void set_paused(bool);
    /// A gentler pause: the peer's flow control stops it within 4 MiB, and pings are still read.
    void set_withholds_window(bool);
    /// In on_message(): gives the message an owner, without copying a long one.
    base::Slice keep(base::View message);
    /// On a server: sends the status after the message in progress. Only on_closed() follows, at
    /// the latest after half a second.
    void finish(const base::Status&);
    /// Closes the connection. Only on_closed() follows, with `reason` unless the call had ended.
    void cancel(const base::Status& reason);

  private:
    class Connection;
    const std::shared_ptr<Connection> connection_;
};

}  // namespace transport
