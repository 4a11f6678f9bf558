#include "broker/network/connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "base/endian.h"
#include "broker/network/dispatch.h"
#include "broker/requests/quotas.h"
#include "broker/requests/relay.h"
#include "io/host.h"
#include "kafka/header.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using config::Difference;

/// How long to wait for a producer's next request, in order to reject it. After a closed connection
/// librdkafka requests metadata only once, possibly from the frozen broker; after
/// NOT_LEADER_OR_FOLLOWER it retries until it succeeds.
constexpr std::chrono::milliseconds next_produce_wait{100};
/// A rejected producer backs off. Closing during that pause leaves no request without a response.
constexpr std::chrono::milliseconds produce_silence{20};
constexpr base::InstantMs max_close_delay_ms = 200;
/// How long the client has to close its side too, counted from the last bytes it sent.
constexpr base::InstantMs half_closed_timeout_ms = 10'000;
/// A client that is silent for this long after AddOffsetsToTxn may be stalled.
constexpr base::InstantMs stranded_after_ms = 500;
/// librdkafka's metadata.max.age.ms: how long it caches a coordinator.
constexpr base::InstantMs coordinator_kept_ms = 900'000;
/// The maximum request size before authentication.
constexpr uint32_t most_before_login = 64 << 10;
/// The time allowed for reading a response while other requests wait for its memory.
constexpr ClientDelay::Limit response_limit{3000, 256 << 10};

/// Acknowledges a partial request immediately. A client with Nagle's algorithm, such as librdkafka,
/// sends the rest only after the ACK, which the kernel delays by up to 40 ms. With TLS this is the
/// common case.
void ask_for_the_rest(int descriptor) {
    const int on = 1;
    if (descriptor >= 0) ::setsockopt(descriptor, IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
}

}  // namespace

/// The destination of one request's response. A handler that drops it without responding has a bug;
/// the connection is then closed, so that the client does not wait forever.
class Connection::Slot : public Responder {
  public:
    /// `limited`: the call if its time counts against a quota, or else null.
    Slot(std::shared_ptr<Connection> connection, Pipeline<Answer>::Slot place,
         const kafka::Api& api, CallPtr limited = nullptr)
        : connection_(std::move(connection)),
          place_(place),
          api_(api),
          limited_(std::move(limited)) {}

    ~Slot() override {
        if (connection_) connection_->close("a request got no response");
    }

    void respond(kafka::Encoded frame,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        CHECK(files.size() == frame.splices.size());
        Answer out{.pieces = {}, .memory_bytes = frame.bytes.size()};
        const base::Slice whole(std::move(frame.bytes));
        size_t from = 0;
        for (size_t i = 0; i < files.size(); ++i) {
            const size_t to = frame.splices[i].position;
            if (to > from) out.pieces.emplace_back(whole.part(from, to - from));
            from = to;
            for (auto& f : files[i])
                out.pieces.emplace_back(io::FileRange{std::move(f.file), f.position, f.size});
        }
        if (from < whole.size()) out.pieces.emplace_back(whole.part(from, whole.size() - from));
        finish(std::move(out));
    }
    void respond(Frame frame) override {
        Answer out{.pieces = {}, .memory_bytes = frame.bytes.size()};
        for (auto& piece : with_length(std::move(frame))) out.pieces.emplace_back(std::move(piece));
        finish(std::move(out));
    }
    void no_response() override {
        connection_->leader_view_->pin();  // clients don't read a connection with acks=0
        finish(std::nullopt);
    }
    int32_t throttle_ms(int32_t ms) override {
        return limited_ ? broker::throttle_ms(*limited_, busy(), ms) : ms;
    }
    void pause(std::chrono::milliseconds time) override { connection_->pause(time); }
    void close(const std::string& why) override {
        std::exchange(connection_, nullptr)->refuse(why);
    }
    bool is_open() const override { return connection_->open_; }
    /// Counts a produce against the connection's window until it is finished.
    void enter_produce_window(size_t bytes) {
        produce_bytes_ = bytes;
        connection_->produce_window_.begin(bytes);
    }
    /// The handler has returned to the event loop; the response may follow later.
    void handled() {
        if (limited_) spend_request_time(*limited_, busy());
        handled_ = true;
    }

  private:
    /// The event loop time spent since the last call. Time spent in later continuations is not
    /// measured.
    std::chrono::nanoseconds busy() {
        if (handled_) return {};
        const auto now = std::chrono::steady_clock::now();
        return now - std::exchange(counted_until_, now);
    }
    void finish(std::optional<Answer> answer) {
        const auto connection = std::exchange(connection_, nullptr);
        connection->local_.counters.answered(api_, std::chrono::steady_clock::now() - began_);
        if (api_.key == kafka::ApiKey::fetch) connection->fetches_by_quota_ = false;
        if (produce_bytes_ > 0)
            connection->produce_window_.complete(produce_bytes_, connection->local_.shard.now());
        connection->finish(place_, std::move(answer));
    }

    std::shared_ptr<Connection> connection_;
    const Pipeline<Answer>::Slot place_;
    const kafka::Api& api_;
    const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    const CallPtr limited_;
    std::chrono::steady_clock::time_point counted_until_ = began_;
    size_t produce_bytes_ = 0;
    bool handled_ = false;
};

Connection::Connection(Services& services, Local& local, std::unique_ptr<io::Stream> stream,
                       Visitor visitor)
    : services_(services),
      local_(local),
      stream_(std::move(stream)),
      visitor_(std::move(visitor)),
      peer_(io::host_of(stream_->peer())),
      memory_(visitor_.origin == Origin::broker ? services.memory.forwarded
                                                : services.memory.requests),
      frames_(services.settings.max_request_bytes, memory_),
      login_(visitor_.logins == nullptr
                 ? nullptr
                 : std::make_shared<ClientLogin>(local, *visitor_.logins, *visitor_.passwords,
                                                 visitor_.listener, peer_)),
      family_(visitor_.family),
      refused_batches_(differs(Difference::reject_behind_rejected)
                           ? std::make_shared<RefusedBatches>()
                           : nullptr),
      last_active_(began_) {
    if (login_) frames_.set_most(std::min(most_before_login, services.settings.max_request_bytes));
}

void Connection::start() { pump(); }

bool Connection::differs(Difference difference) const {
    return services_.settings.differences.applies(difference, family_);
}

const std::shared_ptr<const Who>& Connection::who() const {
    return login_ && login_->principal() ? login_->principal() : visitor_.who;
}

std::shared_ptr<Relay> Connection::make_relay() {
    const auto weak = weak_from_this();
    return std::make_shared<Relay>(
        services_, local_, rpc::RelayedClient{stream_->peer(), visitor_.listener, who(), family_},
        Relay::Events{.room = [this] { return answer_bytes_ < most_answer_bytes; },
                      .lost =
                          [weak](const std::string& why) {
                              if (const auto self = weak.lock()) self->close(why);
                          }});
}

bool Connection::may_take_more() const {
    const size_t max_requests = differs(Difference::concurrent_requests) ? most_requests : 1;
    if (login_ && login_->is_checking_password()) return false;
    return !pause_timer_ && pipeline_.size() < max_requests && answer_bytes_ < most_answer_bytes;
}

bool Connection::admits(kafka::ApiKey key) const {
    // A Fetch is charged when it completes, so pipelined fetches would bypass the quota.
    if (key == kafka::ApiKey::fetch && fetches_by_quota_) return false;
    const auto effect = effect_of(key);
    return pipeline_.admits(effect) &&
           (effect != Effect::appends || produce_window_.admits(local_.shard.now()));
}

void Connection::pause(std::chrono::milliseconds time) {
    const auto until = io::monotonic_clock() + time.count();
    if (!open_ || until <= paused_until_) return;
    paused_until_ = until;
    pause_timer_ = local_.shard.after(time, [this] {
        pause_timer_.reset();
        pump();
    });
}

/// Makes all possible progress: starts the buffered requests, then reads more. A handler that
/// responds inline re-enters this function, hence the guard and the loop.
void Connection::pump() {
    if (pumping_) return;
    pumping_ = true;
    while (open_ && may_take_more() && !memory_wait_) {
        const bool login_failed = login_ && login_->failed();
        if (login_failed) held_.reset();
        if (held_) {
            if (!admits(held_->request.api->key)) break;
            auto next = *std::exchange(held_, std::nullopt);
            begin(std::move(next.frame), next.request);
            continue;
        }
        const auto state = frames_.advance();
        if (state == FrameReader::State::ready) {
            Frame frame = frames_.take();
            frame_progress_.reset();
            if (login_failed) continue;
            if (login_ && login_->expects_raw_token()) {
                take_token(frame);
                continue;
            }
            const auto request = kafka::read_request(frame.bytes);
            if (!request.ok()) {
                refuse(base::message(request.status()));
                break;
            }
            held_ = {std::move(frame), *request};
            continue;
        }
        if (state == FrameReader::State::need_bytes) read();
        else if (state == FrameReader::State::need_memory) wait_for_memory();
        else
            refuse("a frame of " + std::to_string(frames_.refused_length()) + " bytes; at most " +
                   std::to_string(services_.settings.max_request_bytes) +
                   " are allowed (socket.request.max.bytes)");
        break;
    }
    pumping_ = false;
    continue_close();
}

void Connection::read() {
    if (reading_) return;
    reading_ = true;
    if (frames_.inside_frame()) ask_for_the_rest(stream_->descriptor());
    stream_->read_some(frames_.space(), [self = shared_from_this()](base::Result<size_t> n) {
        self->reading_ = false;
        if (!self->open_) return;
        if (!n.ok() || *n == 0)
            return self->close(n.ok() ? "closed by the client" : base::message(n.status()));
        self->last_active_ = io::monotonic_clock();
        self->frames_.received(*n);
        self->pump();
    });
}

void Connection::wait_for_memory() {
    spdlog::debug("request from {} waits for {} bytes of queued.max.request.bytes", peer_,
                  frames_.wanted());
    memory_wait_ = memory_.wait(frames_.wanted(), local_.shard, [this](io::MemoryHold hold) {
        memory_wait_.reset();
        frames_.give(std::move(hold));
        pump();
    });
}

/// After SaslHandshake v0, requests and responses are raw SASL tokens without headers.
void Connection::take_token(const Frame& frame) {
    const auto answers = std::make_shared<Slot>(
        shared_from_this(), pipeline_.begin(Effect::changes),
        *kafka::find_api(static_cast<int16_t>(kafka::ApiKey::sasl_authenticate)));
    login_->authenticate(base::as_text(frame.bytes), [answers, self = shared_from_this()](
                                                         const ClientLogin::Outcome& taken) {
        self->login_->delay_on_failure([answers, taken, self] {
            if (taken) return answers->respond(frame_of(base::as_bytes(taken->token)));
            self->close("its client failed to log in");
            answers->no_response();
        });
    });
}

void Connection::note_request(const kafka::Request& request) {
    using enum kafka::ApiKey;
    const auto key = request.api->key;
    if (key == api_versions && visitor_.origin == Origin::client)
        family_ = family_named_by(request, services_.settings);
    if (key == join_group || key == sync_group || key == heartbeat || key == offset_commit)
        leader_view_->pin();
    if (key == add_offsets_to_txn) offsets_added_ = true;
    if (key == end_txn) offsets_added_ = false;
    if (key != produce) return;
    produces_ = true;
    if (closing_ == Closing::draining) delay_close(produce_silence);
}

void Connection::begin(Frame frame, const kafka::Request& request) {
    const auto key = request.api->key;
    // An unsupported version is let through, so that the client can retry with a supported one.
    if (login_ && request.version_served && !login_->admits(key))
        return login_->principal()
                   ? close("its session has expired, and the client did not log in again")
                   : refuse(std::string(request.api->name) + " before a log-in by SASL");
    if (relay_ && !relay_->relays_as(*who())) return close("its client's groups have changed");
    note_request(request);
    if (!relay_ && services_.settings.single_endpoint && visitor_.origin == Origin::client &&
        (!login_ || login_->principal()))
        relay_ = make_relay();
    const auto place = pipeline_.begin(effect_of(key));
    auto call = std::make_shared<Call>(Call{.services = services_,
                                            .local = local_,
                                            .version = request.header.api_version,
                                            .client_id = request.header.client_id.value_or(""),
                                            .client_host = peer_,
                                            .listener = visitor_.listener,
                                            .principal = who(),
                                            .login = login_,
                                            .frame = std::move(frame),
                                            .family = family_,
                                            .leader_view = leader_view_,
                                            .refused_batches = refused_batches_,
                                            .relay = relay_});
    const bool limited = (!login_ || login_->principal()) && limits_request_time(*call);
    const auto slot =
        std::make_shared<Slot>(shared_from_this(), place, *request.api, limited ? call : nullptr);
    if (key == kafka::ApiKey::produce) slot->enter_produce_window(call->frame.bytes.size());
    if (key == kafka::ApiKey::fetch)
        fetches_by_quota_ = has_quota(*call, rights::Quota::consumer_byte_rate);
    dispatch(request, std::move(call), slot);
    slot->handled();
}

void Connection::finish(Pipeline<Answer>::Slot place, std::optional<Answer> answer) {
    CHECK(local_.shard.here());
    if (!open_) return;
    if (closing_ == Closing::half_closed) answer.reset();
    if (answer) answer_bytes_ += answer->memory_bytes;
    pipeline_.finish(place, std::move(answer));
    if (login_ && login_->principal()) frames_.set_most(services_.settings.max_request_bytes);
    write();
    if (login_ && login_->failed()) begin_close({});
    if (leader_view_->stale()) begin_close(produce_silence);
    pump();
}

void Connection::write() {
    if (!writing_.empty()) return;
    writing_ = pipeline_.take_ready();
    if (writing_.empty()) return;
    writing_delay_.reset();
    std::vector<io::Piece> pieces;
    for (auto& answer : writing_)
        std::move(answer.pieces.begin(), answer.pieces.end(), std::back_inserter(pieces));
    stream_->write(std::move(pieces), [self = shared_from_this()](const base::Status& status) {
        if (!self->open_) return;
        if (!status.ok()) return self->close(base::message(status));
        self->last_active_ = io::monotonic_clock();
        for (const auto& answer : self->writing_) self->answer_bytes_ -= answer.memory_bytes;
        self->writing_.clear();
        self->write();
        if (self->relay_) self->relay_->resume();
        self->pump();
    });
}

void Connection::leader_lost(const LostLeader& lost) {
    // The relaying broker handles this for its own clients.
    if (!open_ || closing_ != Closing::no || visitor_.origin == Origin::broker) return;
    // With single.endpoint any broker accepts the client's requests, so the connection can stay.
    if (relay_) return relay_->give_up(lost.id);
    if (!differs(Difference::refresh_on_lost_leader)) return;
    leader_view_->on_leader_lost(lost, io::monotonic_clock());
    if (!leader_view_->stale()) return;
    spdlog::debug("closing the connection from {}: it was told that broker {} leads", peer_,
                  lost.id.value);
    begin_close(next_produce_wait);
}

void Connection::leave_if_stranded(base::InstantMs now) {
    if (!offsets_added_ || closing_ != Closing::no || visitor_.origin == Origin::broker) return;
    if (!differs(Difference::close_stalled_transaction)) return;
    if (pipeline_.size() > 0 || now - last_active_ < stranded_after_ms) return;
    if (!local_.departures.any_since(now - coordinator_kept_ms)) return;
    spdlog::debug("closing the connection from {}: it may wait for a coordinator that is gone",
                  peer_);
    send_away();
}

void Connection::send_away() {
    leader_view_->mark_stale();
    if (leader_view_->stale()) begin_close(produce_silence);
}

bool Connection::served_after(base::InstantMs at) const {
    return closing_ == Closing::draining || (closing_ == Closing::no && last_active_ > at);
}

void Connection::begin_close(std::chrono::milliseconds delay) {
    if (!open_ || closing_ != Closing::no) return;
    closing_ = Closing::draining;
    closing_since_ = io::monotonic_clock();
    if (produces_) delay_close(delay);
    continue_close();
}

void Connection::delay_close(std::chrono::milliseconds delay) {
    if (io::monotonic_clock() - closing_since_ >= max_close_delay_ms) return;
    close_delay_ = local_.shard.after(delay, [this] {
        close_delay_.reset();
        continue_close();
    });
}

void Connection::continue_close() {
    if (!open_ || closing_ != Closing::draining || close_delay_) return;
    // A pending read means that every request received so far has begun.
    if (pumping_ || !reading_ || pipeline_.size() > 0 || !writing_.empty()) return;
    closing_ = Closing::half_closed;
    last_active_ = io::monotonic_clock();
    stream_->end_writing();
}

/// Applies only to responses held in memory, that is, those relayed from other brokers.
bool Connection::leaves_response_unread() {
    if (writing_.empty()) return false;
    writing_delay_.look();
    if (!relay_ || !services_.memory.responses.contended()) return false;
    size_t bytes = 0;
    for (const auto& answer : writing_) bytes += answer.memory_bytes;
    return writing_delay_.exceeds(response_limit, bytes);
}

void Connection::check_frame() {
    const FrameProgress::Frame frame{
        .expected = reading_ && frames_.inside_frame(),
        .blocked_by_client = !reading_ && answer_bytes_ >= most_answer_bytes,
        .large_bytes = frames_.large_frame_bytes(),
        .received = frames_.large_frame_received()};
    switch (
        frame_progress_.check(frame, services_.settings.frame_limit.count(), memory_.contended())) {
        case FrameProgress::Verdict::in_time:
            return;
        case FrameProgress::Verdict::late:
            return refuse("a request did not arrive whole within request.frame.timeout.ms");
        case FrameProgress::Verdict::stalled_while_others_wait:
            return refuse("a request stalled after " + std::to_string(frame.received) + " of " +
                          std::to_string(frame.large_bytes) +
                          " bytes while others wait for memory (queued.max.request.bytes)");
    }
}

void Connection::check_login(base::InstantMs now) {
    if (!login_) return;
    if (login_->is_user_deleted()) return close("its user or its delegation token was deleted");
    if (!login_->principal() && now - began_ > services_.settings.frame_limit.count())
        refuse("no log-in by SASL within request.frame.timeout.ms");
}

void Connection::look_after(base::InstantMs now) {
    if (!open_) return;
    if (refused_batches_) refused_batches_->look(now);
    check_frame();
    if (open_) check_login(now);
    if (!open_) return;
    if (leaves_response_unread())
        return refuse("its client does not read a response while others wait for memory");
    const auto idle_limit = services_.settings.idle_limit.count();  // negative: no limit
    // Idle: no request is in progress, or the client is not reading a response.
    const bool idle = pipeline_.size() == 0 || !writing_.empty();
    if (idle && idle_limit >= 0 && now - last_active_ > idle_limit)
        return close("idle for longer than connections.max.idle.ms");
    const auto served_at = login_ && login_->failed() ? closing_since_ : last_active_;
    if (closing_ == Closing::half_closed && now - served_at > half_closed_timeout_ms)
        return close("the client did not close its side");
    leave_if_stranded(now);
}

void Connection::refuse(const std::string& why) {
    constexpr base::InstantMs warn_every_ms = 1000;
    ++local_.refused;
    const auto now = io::monotonic_clock();
    if (now - local_.warned_at >= warn_every_ms) {
        local_.warned_at = now;
        spdlog::warn("connection from {} closed: {} ({} such so far)", peer_, why, local_.refused);
    }
    close(why);
}

void Connection::close(const std::string& why) {
    if (!open_) return;
    open_ = false;
    spdlog::debug("connection from {} closed: {}", peer_, why);
    memory_wait_.reset();
    close_delay_.reset();
    pause_timer_.reset();
    held_.reset();
    if (relay_) relay_->close();
    if (login_) login_->stop();
    stream_->close();
    frames_.drop();  // requests in progress keep this object alive
    // Deferred, because the caller may be running inside this connection.
    local_.shard.post([self = shared_from_this()] { self->closed_(); });
}

}  // namespace broker
