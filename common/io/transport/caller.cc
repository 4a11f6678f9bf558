#include "common/io/transport/caller.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/client_callback.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/backoff.h"
#include "common/base/check.h"
#include "common/base/time.h"
#include "common/io/transport/call_tracker.h"
#include "common/io/transport/channel.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/dns.h"
#include "common/io/transport/security.h"

namespace transport {

namespace {

base::Status late() { return absl::DeadlineExceededError("no answer in time"); }

/// Reads the replies of a call that has many. It tells of them, and of the end, on gRPC's threads,
/// and may be destroyed from the end on.
class Replies final : public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
  public:
    using Reply = base::Function<void(grpc::ByteBuffer)>;
    using End = base::Function<void(const grpc::Status&)>;
    Replies(Reply reply, End end) : tell_(std::move(reply)), end_(std::move(end)) {}

    void start(const std::shared_ptr<grpc::Channel>& channel, const char* method,
               const grpc::ByteBuffer& request, grpc::ClientContext& context) {
        grpc::GenericStub(channel).PrepareBidiStreamingCall(&context, method, {}, this);
        StartWriteLast(&request, {});
        StartRead(&reply_);
        StartCall();
    }

  private:
    void OnReadDone(bool ok) override {
        if (!ok) return;
        tell_(std::exchange(reply_, {}));
        StartRead(&reply_);
    }
    void OnDone(const grpc::Status& status) override {
        auto end = std::move(end_);
        end(status);
    }

    Reply tell_;
    End end_;
    grpc::ByteBuffer reply_;
};

}  // namespace

/// On the home shard.
struct Caller::State {
    class Out;

    /// The way to one address. A channel whose connection is gone is replaced, so that the name is
    /// resolved anew at once, and when to try again is ours to say.
    struct Line {
        std::shared_ptr<grpc::Channel> channel;
        std::string target;     // of the channel
        uint64_t renewals = 0;  // of the keys that it was opened with
        base::InstantMs used_at = 0;
        int failures = 0;  // to connect, one after another
        base::InstantMs pause_until = 0;
        base::Status failure;
    };

    State(io::Shard& shard, const CallerOptions& those) : home(shard), options(those) {}

    /// `each`: null for a unary call.
    void begin(const std::string& address, int32_t to, const char* method,
               const grpc::ByteBuffer& request, std::chrono::milliseconds timeout, Each each,
               Done done);
    Line& line(const std::string& address);
    void ended(const std::string& address, const grpc::Channel&, const base::Status&);
    std::shared_ptr<grpc::Channel> connect(const std::string& address) const;
    std::chrono::milliseconds pause(int failures) const;
    void close();

    io::Shard& home;
    const CallerOptions options;
    std::map<std::string, Line> lines;
    std::set<Out*> outs;
    std::set<int32_t> cut;
    bool closed = false;
    CallTracker in_flight;
};

/// One call that is out. It owns itself until gRPC has ended it, or its time is over if it is lost.
/// The time is the shard's: a deadline of gRPC's would be a timer on both sides for each call.
class Caller::State::Out {
  public:
    Out(State& state, std::string address, int32_t to, std::chrono::milliseconds timeout, Each each,
        Done done)
        : alive_(state.in_flight.enter()),
          state_(state),
          address_(std::move(address)),
          to_(to),
          each_(std::move(each)),
          done_(std::move(done)),
          timer_(state.home.after(timeout, [this] { expire(); })) {
        state_.outs.insert(this);
    }

    void start(const std::shared_ptr<grpc::Channel>& channel, const char* method,
               const grpc::ByteBuffer& request) {
        channel_ = channel;
        request_ = request;
        started_ = true;
        const auto end = [this](const grpc::Status& status) {
            state_.home.post([this, s = from_grpc(status)] { ended(s); });
        };
        if (each_ == nullptr) {
            grpc::GenericStub(channel).UnaryCall(&context_, method, {}, &request_, &reply_, end);
            return;
        }
        replies_ = std::make_unique<Replies>(
            [this](grpc::ByteBuffer reply) {
                state_.home.post([this, reply = std::move(reply)]() mutable { replied(reply); });
            },
            end);
        replies_->start(channel, method, request_, context_);
    }
    /// Later, as all answers come.
    void fail(const base::Status& status) {
        timer_.reset();
        state_.home.post([this, status] { finish(status); });
    }
    /// Whatever comes, its time passes first; of a stream, which may have much of it, what a silent
    /// connection has.
    void lose() {
        if (std::exchange(lost_, true) || each_ == nullptr) return;
        const auto& options = state_.options;
        timer_ = state_.home.after(options.keepalive_time + options.keepalive_timeout,
                                   [this] { expire(); });
    }
    int32_t to() const { return to_; }
    void leave() {
        done_ = nullptr;
        if (started_) return context_.TryCancel();
        if (timer_ != nullptr) finish(late());
    }

  private:
    void replied(grpc::ByteBuffer& reply) {
        if (!lost_ && !expired_ && done_ != nullptr) each_(reply);
    }
    void ended(const base::Status& status) {
        started_ = false;
        if (expired_) return finish(late());  // which tells nothing of the connection
        if (lost_ && done_ != nullptr) return;
        if (!lost_) state_.ended(address_, *channel_, status);
        finish(status);
    }
    void expire() {
        if (!started_) return finish(late());
        expired_ = true;
        context_.TryCancel();
    }
    void finish(const base::Status& status) {
        const std::unique_ptr<Out> self(this);
        state_.outs.erase(this);
        // Gone before `alive_`, for which stop() waits.
        auto done = std::move(done_);
        if (!status.ok()) reply_.Clear();
        if (done != nullptr) done(status, reply_);
    }

    const std::shared_ptr<void> alive_;
    State& state_;
    const std::string address_;
    const int32_t to_;
    Each each_;  // null: there is one reply
    Done done_;
    std::shared_ptr<grpc::Channel> channel_;
    grpc::ClientContext context_;
    grpc::ByteBuffer request_;
    grpc::ByteBuffer reply_;
    std::unique_ptr<Replies> replies_;
    bool started_ = false;  // and not ended by gRPC
    bool lost_ = false;
    bool expired_ = false;
    std::unique_ptr<io::Timer> timer_;  // none: what will end it is posted
};

std::shared_ptr<grpc::Channel> Caller::State::connect(const std::string& address) const {
    return transport::connect(address, {.most_message_bytes = options.most_message_bytes,
                                        .handshake_timeout = options.handshake_timeout,
                                        .keepalive_time = options.keepalive_time,
                                        .keepalive_timeout = options.keepalive_timeout,
                                        .most_idle = options.most_idle,
                                        .security = options.security});
}

Caller::State::Line& Caller::State::line(const std::string& address) {
    const auto now = io::monotonic_clock();
    std::erase_if(lines, [&](const auto& row) {
        return now - row.second.used_at > options.most_idle.count();
    });
    auto& line = lines[address];
    line.used_at = now;
    const auto renewed = renewals(options.security);
    if (std::exchange(line.renewals, renewed) != renewed) line.channel.reset();
    if (now < line.pause_until) return line;
    if (line.channel != nullptr && line.channel->GetState(false) == GRPC_CHANNEL_READY) return line;
    // A channel that still waits for a slow lookup is replaced by one to the previous addresses.
    const std::string target = channel_target(address);
    if (std::exchange(line.target, target) != target || line.channel == nullptr)
        line.channel = connect(address);
    return line;
}

void Caller::State::begin(const std::string& address, int32_t to, const char* method,
                          const grpc::ByteBuffer& request, std::chrono::milliseconds timeout,
                          Each each, Done done) {
    if (closed) return;
    auto* out = new Out(*this, address, to, timeout, std::move(each), std::move(done));
    if (request.Length() > options.most_message_bytes)
        return out->fail(
            base::exhausted("a message of " + std::to_string(request.Length()) + " bytes"));
    if (cut.contains(to)) return out->lose();
    const auto& way = line(address);
    way.channel == nullptr ? out->fail(way.failure) : out->start(way.channel, method, request);
}

void Caller::State::ended(const std::string& address, const grpc::Channel& channel,
                          const base::Status& status) {
    const auto known = lines.find(address);
    if (known == lines.end() || known->second.channel.get() != &channel) return;
    auto& line = known->second;
    line.used_at = io::monotonic_clock();
    // A node that answers so has its connection still.
    const bool broken = status.code() == absl::StatusCode::kUnavailable &&
                        line.channel->GetState(false) != GRPC_CHANNEL_READY;
    if (!broken) {
        line.failures = 0;
        return;
    }
    line.pause_until = line.used_at + pause(line.failures++).count();
    line.failure = status;
    line.channel.reset();
}

std::chrono::milliseconds Caller::State::pause(int failures) const {
    if (failures == 0) return std::chrono::milliseconds(0);
    const base::Backoff backoff{options.backoff_least.count(), options.backoff_most.count()};
    return std::chrono::milliseconds(backoff.delay_ms(failures - 1));
}

void Caller::State::close() {
    closed = true;
    for (auto* out : std::set(outs)) out->leave();
    lines.clear();
    in_flight.close();
}

Caller::Caller(io::Shard& home, CallerOptions options)
    : home_(home), state_(std::make_unique<State>(home, options)) {}

Caller::~Caller() { stop(); }

void Caller::call(const std::string& address, int32_t to, const char* method,
                  const grpc::ByteBuffer& request, std::chrono::milliseconds timeout, Done done) {
    state_->begin(address, to, method, request, timeout, nullptr, std::move(done));
}

void Caller::stream(const std::string& address, int32_t to, const char* method,
                    const grpc::ByteBuffer& request, std::chrono::milliseconds timeout, Each each,
                    Done done) {
    state_->begin(address, to, method, request, timeout, std::move(each), std::move(done));
}

void Caller::set_cut(std::set<int32_t> nodes) {
    state_->cut = std::move(nodes);
    for (auto* out : state_->outs)
        if (state_->cut.contains(out->to())) out->lose();
}

void Caller::stop() {
    CHECK(!home_.here()) << "stop() called on the shard";
    if (std::exchange(stopped_, true)) return;
    home_.post([state = state_.get()] { state->close(); });
    state_->in_flight.wait();
}

}  // namespace transport
