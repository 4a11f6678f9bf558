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

/// For what is in work when the connection is to end, and for the client to end it too.
constexpr std::chrono::milliseconds leaving_patience{1000}, ended_patience{10'000};
/// For another request, so that it fails: librdkafka asks once when a connection breaks, maybe the
/// very broker that hangs, but again and again when a request breaks with it.
constexpr std::chrono::milliseconds request_patience{100};
constexpr size_t discard_bytes = 16 << 10;
/// After that a client that has added offsets to its transaction may be stranded.
constexpr base::InstantMs stranded_after_ms = 500;
/// metadata.max.age.ms of librdkafka, for which it keeps a coordinator in mind.
constexpr base::InstantMs coordinator_kept_ms = 900'000;
/// Of a request whose sender has not logged in.
constexpr uint32_t most_before_login = 64 << 10;
/// For a response that others wait for the memory of.
constexpr ClientDelay::Limit response_limit{3000, 256 << 10};

/// Acknowledges what has come of a request. A client with Nagle's algorithm on, as librdkafka's
/// are, sends the rest only then, and the system puts it off by up to 40 ms. With TLS that is the
/// rule.
void ask_for_the_rest(int descriptor) {
    const int on = 1;
    if (descriptor >= 0) ::setsockopt(descriptor, IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
}

}  // namespace

/// Where one request's answer goes. If a handler lets go of it without a word, that is a bug there;
/// the connection is closed, so that its client does not wait for ever.
class Connection::Slot : public Answers {
  public:
    /// `limited`: the request, if the time that it takes counts; or else null.
    Slot(std::shared_ptr<Connection> connection, Pipeline<Answer>::Slot place,
         const kafka::Api& api, CallPtr limited = nullptr)
        : connection_(std::move(connection)),
          place_(place),
          api_(api),
          limited_(std::move(limited)) {}

    ~Slot() override {
        if (connection_) connection_->close("a request got no response");
    }

    void answer(kafka::Encoded frame, std::vector<std::vector<storage::FileSlice>> files) override {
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
    void answer(Frame frame) override {
        Answer out{.pieces = {}, .memory_bytes = frame.bytes.size()};
        for (auto& piece : with_length(std::move(frame))) out.pieces.emplace_back(std::move(piece));
        finish(std::move(out));
    }
    void no_answer() override { finish(std::nullopt); }
    int32_t throttle_ms(int32_t ms) override {
        return limited_ ? broker::throttle_ms(*limited_, busy(), ms) : ms;
    }
    void pause(std::chrono::milliseconds time) override { connection_->pause(time); }
    void close(const std::string& why) override {
        std::exchange(connection_, nullptr)->refuse(why);
    }
    bool wanted() const override { return connection_->open_; }
    /// Counts a produce against the connection's window until it is finished.
    void enter_produce_window(size_t bytes) {
        produce_bytes_ = bytes;
        connection_->produce_window_.begin(bytes);
    }
    /// The event loop turns to something else; the answer may come later.
    void handled() {
        if (limited_) spend_request_time(*limited_, busy());
        handled_ = true;
    }

  private:
    /// How long the event loop was, since it was asked last. What it does once others have
    /// finished their part is not known.
    std::chrono::nanoseconds busy() {
        if (handled_) return {};
        const auto now = std::chrono::steady_clock::now();
        return now - std::exchange(counted_until_, now);
    }
    void finish(std::optional<Answer> answer) {
        const auto connection = std::exchange(connection_, nullptr);
        connection->local_.counters.answered(api_, std::chrono::steady_clock::now() - began_);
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
      login_(visitor_.logins == nullptr ? nullptr
                                        : std::make_shared<ClientLogin>(local, *visitor_.logins,
                                                                        visitor_.listener, peer_)),
      last_active_(began_) {
    if (login_) frames_.set_most(std::min(most_before_login, services.settings.max_request_bytes));
}

void Connection::start() { pump(); }

const std::shared_ptr<const Who>& Connection::who() const {
    return login_ && login_->who() ? login_->who() : visitor_.who;
}

std::shared_ptr<Relay> Connection::make_relay() {
    const auto weak = weak_from_this();
    return std::make_shared<Relay>(
        services_, local_, rpc::RelayedClient{stream_->peer(), visitor_.listener, who()},
        Relay::Events{.room = [this] { return answer_bytes_ < most_answer_bytes; },
                      .lost =
                          [weak](const std::string& why) {
                              if (const auto self = weak.lock()) self->close(why);
                          }});
}

bool Connection::may_take_more() const {
    return leaving_ == Leaving::no && !pause_timer_ && pipeline_.size() < most_requests &&
           answer_bytes_ < most_answer_bytes;
}

bool Connection::admits(Effect effect) const {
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

/// Goes on with whatever can go on: begins requests that are there, reads more when all are begun.
/// Handlers may answer at once, which comes back here: hence the guard and the loop.
void Connection::pump() {
    if (pumping_) return;
    pumping_ = true;
    while (open_ && may_take_more() && !memory_wait_) {
        if (held_) {
            if (!admits(effect_of(held_->request.api->key))) break;
            auto next = *std::exchange(held_, std::nullopt);
            begin(std::move(next.frame), next.request);
            continue;
        }
        const auto state = frames_.advance();
        if (state == FrameReader::State::ready) {
            Frame frame = frames_.take();
            frame_progress_.reset();
            if (login_ && login_->headless()) {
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
}

void Connection::read() {
    if (reading_) return;
    reading_ = true;
    if (frames_.inside_frame()) ask_for_the_rest(stream_->descriptor());
    stream_->read_some(frames_.space(), [self = shared_from_this()](base::Result<size_t> n) {
        self->reading_ = false;
        if (!self->open_) return;
        self->unread_ = true;
        if (self->leaving_ == Leaving::ended && n.ok() && *n > 0) return self->discard();
        if (!n.ok() || *n == 0)
            return self->close(n.ok() ? "closed by the client" : base::message(n.status()));
        self->last_active_ = io::monotonic_clock();
        self->frames_.received(*n);
        self->pump();
        self->end_if_answered();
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

/// After a SaslHandshake of version 0: a token alone, whose answer is one, too.
void Connection::take_token(const Frame& frame) {
    const auto answers = std::make_shared<Slot>(
        shared_from_this(), pipeline_.begin(Effect::changes),
        *kafka::find_api(static_cast<int16_t>(kafka::ApiKey::sasl_authenticate)));
    const auto taken = login_->take(base::as_text(frame.bytes));
    login_->pace([answers, taken, self = shared_from_this()] {
        if (taken) return answers->answer(frame_of(base::as_bytes(taken->token)));
        answers->no_answer();
        self->close("its client failed to log in");
    });
}

void Connection::begin(Frame frame, const kafka::Request& request) {
    const auto key = request.api->key;
    // A version that is too new is asked for once more, in one that is not.
    if (login_ && request.version_served && !login_->admits(key))
        return login_->who() ? close("its session has expired, and the client did not log in again")
                             : refuse(std::string(request.api->name) + " before a log-in by SASL");
    if (!relay_ && services_.settings.single_endpoint && visitor_.origin == Origin::client &&
        (!login_ || login_->who()))
        relay_ = make_relay();
    carries_records_ |= key == kafka::ApiKey::produce || key == kafka::ApiKey::fetch;
    asked_who_leads_ |= key == kafka::ApiKey::metadata;
    if (key == kafka::ApiKey::add_offsets_to_txn) offsets_added_ = true;
    if (key == kafka::ApiKey::end_txn) offsets_added_ = false;
    const auto place = pipeline_.begin(effect_of(key));
    auto call =
        std::make_shared<Call>(Call{.services = services_,
                                    .local = local_,
                                    .version = request.header.api_version,
                                    .client_id = request.header.client_id.value_or(""),
                                    .client_host = peer_,
                                    .listener = visitor_.listener,
                                    .who = who(),
                                    .login = login_,
                                    .frame = std::move(frame),
                                    .leaders_told = leaders_told_,
                                    .refused_batches = refused_batches_,
                                    .relay = relay_});
    const bool limited = (!login_ || login_->who()) && limits_request_time(*call);
    const auto slot =
        std::make_shared<Slot>(shared_from_this(), place, *request.api, limited ? call : nullptr);
    if (key == kafka::ApiKey::produce) slot->enter_produce_window(call->frame.bytes.size());
    dispatch(request, std::move(call), slot);
    slot->handled();
}

void Connection::finish(Pipeline<Answer>::Slot place, std::optional<Answer> answer) {
    CHECK(local_.shard.here());
    if (!open_) return;
    if (answer) answer_bytes_ += answer->memory_bytes;
    pipeline_.finish(place, std::move(answer));
    if (login_ && login_->who()) frames_.set_most(services_.settings.max_request_bytes);
    write();
    if (login_ && login_->failed() && leaving_ == Leaving::no) leave({});
    if (leaders_told_->knows_nothing() && leaving_ == Leaving::no) leave(request_patience);
    pump();
    end_if_answered();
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
        self->end_if_answered();
    });
}

void Connection::leave_if_outdated(base::BrokerId lost, base::InstantMs since, int64_t decided) {
    // Of another broker's clients that one takes care.
    if (!open_ || leaving_ != Leaving::no || visitor_.origin == Origin::broker) return;
    // Any broker takes what they send, whomever they mean.
    if (relay_) return relay_->give_up(lost);
    // Who never asked here was told elsewhere, perhaps by the one that hangs.
    const bool told_elsewhere = since <= 0 && carries_records_ && !asked_who_leads_;
    if (!told_elsewhere && !leaders_told_->outdated(lost, since, decided)) return;
    // A member of a group that waits for the others has not asked to be sent away.
    if (pipeline_.changing()) return;
    spdlog::debug("closing the connection from {}: it may have been told that broker {} leads",
                  peer_, lost.value);
    leave(request_patience);
}

void Connection::leave_if_stranded(base::InstantMs now) {
    if (!offsets_added_ || leaving_ != Leaving::no || visitor_.origin == Origin::broker) return;
    if (pipeline_.size() > 0 || now - last_active_ < stranded_after_ms) return;
    if (!local_.departures.any_since(now - coordinator_kept_ms)) return;
    spdlog::debug("closing the connection from {}: it may wait for a coordinator that is gone",
                  peer_);
    leave({});
}

void Connection::send_away() {
    if (open_ && leaving_ == Leaving::no) leave({});
}

bool Connection::served_after(base::InstantMs at) const {
    return leaving_ == Leaving::answers || (leaving_ == Leaving::no && last_active_ > at);
}

void Connection::leave(std::chrono::milliseconds for_a_request) {
    leaving_ = Leaving::answers;
    request_patience_ = for_a_request;
    unread_ = held_.has_value();
    leaving_timer_ = local_.shard.after(leaving_patience, [this] { stay(); });
    end_if_answered();
}

/// Something takes longer: the client waits for that, and must be able to ask for more.
void Connection::stay() {
    leaving_ = Leaving::no;
    pump();
}

void Connection::end_if_answered() {
    if (!open_ || leaving_ != Leaving::answers) return;
    if (pipeline_.size() > 0 || !writing_.empty()) return;
    if (reading_ && !unread_ && request_patience_.count() > 0) {
        leaving_timer_ = local_.shard.after(request_patience_, [this] { end(); });
        return;
    }
    end();
}

void Connection::end() {
    leaving_ = Leaving::ended;
    memory_wait_.reset();
    stream_->end_writing();
    leaving_timer_ = local_.shard.after(
        ended_patience, [this] { close("the client was to refresh its metadata"); });
    discard();
}

/// What is left unread when a connection is closed makes TCP take back what was sent.
void Connection::discard() {
    if (reading_) return;
    reading_ = true;
    discarded_.resize(discard_bytes);
    stream_->read_some(discarded_, [self = shared_from_this()](base::Result<size_t> n) {
        self->reading_ = false;
        if (!self->open_) return;
        if (!n.ok() || *n == 0) return self->close("the client was to refresh its metadata");
        self->discard();
    });
}

/// Of responses that are held in memory, which are those of other brokers.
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
    if (login_->user_is_gone()) return close("its user or its delegation token was deleted");
    if (!login_->who() && now - began_ > services_.settings.frame_limit.count())
        refuse("no log-in by SASL within request.frame.timeout.ms");
}

void Connection::look_after(base::InstantMs now) {
    if (!open_) return;
    refused_batches_->look(now);
    check_frame();
    if (open_) check_login(now);
    if (!open_) return;
    if (leaves_response_unread())
        return refuse("its client does not read a response while others wait for memory");
    const auto idle_limit = services_.settings.idle_limit.count();  // negative: none
    // Nothing in work, or an answer that the client does not take.
    const bool idle = pipeline_.size() == 0 || !writing_.empty();
    if (idle && idle_limit >= 0 && now - last_active_ > idle_limit)
        return close("idle for longer than connections.max.idle.ms");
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
    leaving_timer_.reset();
    pause_timer_.reset();
    held_.reset();
    if (relay_) relay_->close();
    if (login_) login_->stop();
    stream_->close();
    frames_.drop();  // requests in work keep the connection
    // What closes a connection may be in the middle of it.
    local_.shard.post([self = shared_from_this()] { self->closed_(); });
}

}  // namespace broker
