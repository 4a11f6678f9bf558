#include "common/io/transport/direct/call.h"

#include <algorithm>
#include <utility>

#include "common/io/connect.h"
#include "common/io/transport/direct/session.h"
#include "common/io/transport/direct/tls.h"
#include "common/io/transport/handshakes.h"

namespace transport {

namespace {

/// How long a server waits for its client to read the status and close. Closing first could reset
/// the connection, and the client would not learn why the call ended.
constexpr std::chrono::milliseconds linger_time{500};

}  // namespace

/// The state that outstanding operations keep alive after the call is destroyed.
class DirectCall::Connection : public std::enable_shared_from_this<Connection> {
  public:
    using StreamResult = base::Result<std::unique_ptr<io::Stream>>;

    Connection(io::Shard& shard, Events& events, const Options& options)
        : shard_(shard), events_(&events), options_(options) {}

    void dial(Target target, std::string hello) {
        if (target.security != nullptr && !target.security->dials_tls()) target.security = nullptr;
        is_client_ = true;
        session_ = Http2Session::for_client(options_.hello_key, options_.max_message_bytes,
                                            {.authority = target.address,
                                             .tls = target.security != nullptr,
                                             .method = options_.method,
                                             .hello = std::move(hello),
                                             .shard = target.shard});
        if (options_.has_open_window) session_->open_window();
        connecting_ = io::connect(
            shard_, target.address, options_.keepalive_timeout,
            [this, target](StreamResult stream) { on_connected(std::move(stream), target); });
    }

    void accept(DirectSocket accepted) {
        session_ = Http2Session::for_server(options_.hello_key, options_.max_message_bytes);
        close_after(options_.handshake_timeout, base::unavailable("no hello in time"));
        auto stream = io::adopt(shard_, std::move(accepted.socket));
        if (!stream.ok() || accepted.security == nullptr) return start(std::move(stream));
        handshaking_ = stream->get();
        secure_as_server(
            *std::move(stream), std::move(accepted.security), options_.method,
            options_.handshake_timeout,
            [self = shared_from_this()](StreamResult secured, const base::Status& authorized) {
                self->authorized_ = authorized;
                self->start(std::move(secured));
            });
    }

    bool writable() {
        wants_writable_ = !can_write();
        return !wants_writable_;
    }

    void write(std::vector<base::Slice> pieces) {
        session_->send(std::move(pieces));
        flush();
    }

    void set_paused(bool paused) {
        paused_ = paused;
        if (!paused && std::exchange(read_deferred_, false)) read();
    }

    void set_withholds_window(bool withholds) {
        session_->set_withholds_window(withholds);
        if (!withholds && state_ == State::open) flush();
    }

    base::Slice keep(base::View message) { return session_->messages().keep(message); }

    void finish(const base::Status& status) {
        if (state_ == State::connecting) return close(status);
        if (state_ != State::open) return;
        state_ = State::finishing;
        close_after(linger_time, status);
        session_->finish(status);
        flush();
    }

    void close(const base::Status& status) {
        if (state_ == State::closed) return;
        release();
        shard_.post([self = shared_from_this(), status] {
            if (self->events_ != nullptr) self->events_->on_closed(status);
        });
    }

    void abandon() {
        events_ = nullptr;
        release();
    }

  private:
    enum class State : uint8_t {
        connecting,  // on a server, until the hello
        open,
        finishing,
        closed,
    };

    void on_connected(StreamResult stream, const Target& target) {
        if (!stream.ok())
            return close(base::unavailable("failed to connect: " + base::message(stream.status())));
        if (target.security == nullptr) return start(std::move(stream));
        handshaking_ = stream->get();
        secure_as_client(
            *std::move(stream), target.security, target.address, target.shard,
            options_.handshake_timeout,
            [self = shared_from_this()](StreamResult secured) { self->start(std::move(secured)); });
    }

    void start(StreamResult stream) {
        handshaking_ = nullptr;
        if (state_ == State::closed) return;
        if (!stream.ok()) return close(stream.status());
        stream_ = *std::move(stream);
        if (is_client_) open();
        flush();
        read();
    }

    void open() {
        state_ = State::open;
        last_read_ms_ = shard_.now();
        timer_ = shard_.after(options_.keepalive_time, [this] { keep_alive(); });
    }

    void read() {
        read_deferred_ = paused_;
        if (state_ == State::closed || read_deferred_) return;
        stream_->read_some(session_->input(),
                           [self = shared_from_this()](const base::Result<size_t>& bytes) {
                               if (self->state_ != State::closed) self->on_read(bytes);
                           });
    }

    void on_read(const base::Result<size_t>& bytes) {
        if (!bytes.ok()) return fail(bytes.status());
        if (*bytes == 0) return fail(base::unavailable("the peer closed the connection"));
        last_read_ms_ = shard_.now();
        awaits_pong_ = false;
        if (const auto status = session_->received(*bytes); !status.ok()) return fail(status);
        if (state_ == State::connecting && session_->has_request()) admit();
        deliver_messages();
        if (state_ == State::open && session_->peer_status() && !is_half_closed_)
            on_peer_status(*session_->peer_status());
        flush();
        read();
    }

    void admit() {
        open();
        if (!authorized_.ok()) return finish(authorized_);
        if (session_->method() != options_.method)
            return finish(absl::UnimplementedError("no such method on this connection"));
        if (*options_.hello_key == '\0') return events_->on_hello({});
        const auto hello = session_->hello();
        if (!hello.ok()) return finish(hello.status());
        events_->on_hello(*hello);
    }

    void deliver_messages() {
        while (state_ == State::open) {
            const auto message = session_->messages().next();
            if (!message.ok()) end(message.status());
            else if (*message) events_->on_message(**message);
            else return;
        }
        session_->messages().clear();
    }

    void on_peer_status(const base::Status& status) {
        is_half_closed_ = !is_client_ && status.ok() && events_->on_half_close();
        if (!is_half_closed_) end(status);
    }

    void end(const base::Status& status) { is_client_ ? close(status) : finish(status); }

    bool can_write() const { return state_ == State::open && !writing_ && session_->can_send(); }

    void flush() {
        if (state_ == State::closed || writing_) return;
        auto output = session_->take_output();
        if (!output.ok()) return fail(output.status());
        if (output->empty()) return;
        writing_ = true;
        last_write_ms_ = shard_.now();
        stream_->write(*std::move(output), [self = shared_from_this()](const base::Status& status) {
            self->on_written(status);
        });
    }

    void on_written(const base::Status& status) {
        writing_ = false;
        if (!status.ok()) return fail(status);
        flush();
        if (can_write() && std::exchange(wants_writable_, false)) events_->on_writable();
    }

    /// Also pings a peer that is sending a long message slowly, and would otherwise hear nothing.
    void keep_alive() {
        if (awaits_pong_) return close(base::unavailable("no response to a keepalive ping"));
        const base::InstantMs now = shard_.now();
        if (read_deferred_) last_read_ms_ = now;
        const int64_t time_ms = options_.keepalive_time.count();
        awaits_pong_ = now - last_read_ms_ >= time_ms;
        if (awaits_pong_ || now - last_write_ms_ >= time_ms) {
            if (!writing_ || awaits_pong_) session_->ping();
            last_write_ms_ = now;
        }
        const std::chrono::milliseconds until_due(std::min(last_read_ms_, last_write_ms_) +
                                                  time_ms - now);
        timer_ = shard_.after(awaits_pong_ ? options_.keepalive_timeout : until_due,
                              [this] { keep_alive(); });
        session_->messages().allow_shrinking();
        flush();
    }

    void fail(const base::Status& status) {
        close(session_->is_established() ? base::unavailable(base::message(status))
                                         : early_failure(status));
    }

    void close_after(std::chrono::milliseconds delay, base::Status status) {
        timer_ = shard_.after(delay, [this, status = std::move(status)] { close(status); });
    }

    void release() {
        state_ = State::closed;
        timer_.reset();
        connecting_.reset();
        if (handshaking_ != nullptr) std::exchange(handshaking_, nullptr)->close();
        stream_.reset();
    }

    io::Shard& shard_;
    Events* events_;  // null once abandoned
    const Options options_;
    bool is_client_ = false;
    State state_ = State::connecting;
    base::Status authorized_;
    std::unique_ptr<Http2Session> session_;
    std::unique_ptr<io::Connecting> connecting_;
    io::Stream* handshaking_ = nullptr;  // owned by the TLS handshake
    std::unique_ptr<io::Stream> stream_;
    std::unique_ptr<io::Timer> timer_;  // the deadline of the current state, or the keepalive
    bool is_half_closed_ = false;
    bool paused_ = false;
    bool read_deferred_ = false;  // until the pause ends
    bool writing_ = false;
    bool wants_writable_ = false;
    base::InstantMs last_read_ms_ = 0;
    base::InstantMs last_write_ms_ = 0;
    bool awaits_pong_ = false;
};

DirectCall::DirectCall(io::Shard& shard, Events& events, const Options& options, Target target,
                       std::string hello)
    : connection_(std::make_shared<Connection>(shard, events, options)) {
    connection_->dial(std::move(target), std::move(hello));
}

DirectCall::DirectCall(io::Shard& shard, Events& events, const Options& options,
                       DirectSocket accepted)
    : connection_(std::make_shared<Connection>(shard, events, options)) {
    connection_->accept(std::move(accepted));
}

DirectCall::~DirectCall() { connection_->abandon(); }

bool DirectCall::writable() { return connection_->writable(); }
void DirectCall::write(std::vector<base::Slice> pieces) { connection_->write(std::move(pieces)); }
void DirectCall::set_paused(bool paused) { connection_->set_paused(paused); }
void DirectCall::set_withholds_window(bool withholds) {
    connection_->set_withholds_window(withholds);
}
base::Slice DirectCall::keep(base::View message) { return connection_->keep(message); }
void DirectCall::finish(const base::Status& status) { connection_->finish(status); }
void DirectCall::cancel(const base::Status& reason) { connection_->close(reason); }

}  // namespace transport
