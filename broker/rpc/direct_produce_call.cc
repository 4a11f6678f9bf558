#include "broker/rpc/direct_produce_call.h"

#include <grpcpp/support/byte_buffer.h>

#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/rpc/produce_stream.h"
#include "common/io/transport/connection.h"
#include "common/io/transport/direct/call.h"
#include "common/io/transport/server.h"
#include "replication/streams/buffers.h"

namespace broker::rpc {

namespace {

/// The broker pings first, so the client never has to. On a slow link its ping would wait behind a
/// large batch, and time out.
constexpr transport::DirectCall::Options produce_stream_options{
    .method = "/moldau.broker.v1.Broker/ProduceStream",
    .hello_key = "",
    .max_message_bytes = transport::max_request_bytes,
    .keepalive_time = transport::client_keepalive_time / 2,
    .keepalive_timeout = std::chrono::seconds(3)};

/// Deletes itself when its connection has closed.
///
/// Messages that the stream has not requested yet are queued, and stop the client by its flow
/// control. Not reading the socket instead would fail the client's keepalive, so that is left for
/// when the queues of all clients have used up their budget.
class DirectProduceCall final : public Work,
                                private transport::DirectCall::Events,
                                private ProduceStream::Transport {
  public:
    DirectProduceCall(Calls& calls, Pass pass, Client client, transport::DirectSocket socket)
        : Work(calls, std::move(pass)),
          client_(std::move(client)),
          stream_(host(), client_, *this),
          call_(shard(), *this, produce_stream_options, std::move(socket)) {
        if (!begin()) call_.cancel(base::unavailable(not_taken));
    }

  private:
    struct Queued {
        base::Slice message;
        io::MemoryHold hold;
    };

    void end(const base::Status& status) override { end_stream(status); }
    void abort(const base::Status& status) override { call_.cancel(status); }

    void on_hello(const std::string&) override { stream_.start(); }
    void on_message(base::View message) override {
        if (wants_message_) return pass_on(call_.keep(message));
        auto hold = host().services.memory.read_ahead.reserve(message.size() + sizeof(Queued));
        if (!hold) call_.set_paused(true);
        call_.set_withholds_window(true);
        queue_.push_back({call_.keep(message), std::move(hold)});
    }
    bool on_half_close() override {
        is_half_closed_ = true;
        deliver();
        return true;
    }
    void on_writable() override {
        if (!call_.writable()) return;
        if (unsent_) {
            call_.write({*std::exchange(unsent_, std::nullopt)});
            if (!call_.writable()) return;
        }
        stream_.on_written();
    }
    void on_closed(const base::Status&) override {
        stream_.stop();
        shard().post([self = std::unique_ptr<Work>(this)] {});
    }

    void start_read() override {
        wants_message_ = true;
        deliver();
    }
    void start_write(base::Bytes reply) override {
        unsent_.emplace(std::move(reply));
        on_writable();
    }
    void end_stream(const base::Status& status) override {
        stream_.stop();
        call_.finish(status);
        call_.set_paused(false);  // to see the client close
    }

    /// The stream may request the next message while it handles one, hence the guard and the loop.
    void deliver() {
        if (std::exchange(is_delivering_, true)) return;
        while (wants_message_ && !queue_.empty()) pass_on(pop());
        is_delivering_ = false;
        if (is_half_closed_ && std::exchange(wants_message_, false)) stream_.on_half_close();
    }

    base::Slice pop() {
        base::Slice message = std::move(queue_.front().message);
        queue_.pop_front();
        if (queue_.empty()) {
            call_.set_withholds_window(false);
            call_.set_paused(false);
        }
        return message;
    }

    void pass_on(const base::Slice& message) {
        wants_message_ = false;
        auto buffer = replication::streams::to_buffer({message});
        stream_.on_message(buffer);
    }

    const Client client_;
    ProduceStream stream_;
    std::deque<Queued> queue_;  // empty while `wants_message_`, except in deliver()
    std::optional<base::Slice> unsent_;
    bool wants_message_ = false;
    bool is_delivering_ = false;
    bool is_half_closed_ = false;
    transport::DirectCall call_;
};

}  // namespace

void serve_produce_stream(Calls& calls, Pass pass, Client client, transport::DirectSocket socket) {
    calls.host.local.shard.post([&calls, pass = std::move(pass), client = std::move(client),
                                 socket = std::move(socket)]() mutable {
        // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it deletes itself.
        new DirectProduceCall(calls, std::move(pass), std::move(client), std::move(socket));
    });
}

}  // namespace broker::rpc
