#include "broker/peers/dialler.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/client_callback.h>

#include <map>
#include <utility>

#include "broker/peers/byte_flow.h"
#include "common/base/check.h"
#include "common/io/transport/call_tracker.h"
#include "common/io/transport/channel.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/security.h"

namespace broker::rpc {

namespace {

constexpr char kMethod[] = "/moldau.broker.v1.Broker/Relay";
/// The other side takes 256 streams of one connection, and would let the next one wait.
constexpr long kMostStreams = 128;
/// How long a silent connection is taken for one.
constexpr std::chrono::milliseconds kProbe{2000};

/// A connection to another node, which several Relays share. One that broke is not used again: the
/// next resolves the name anew, and knows nothing of earlier failures.
struct Line {
    std::shared_ptr<grpc::Channel> channel;
    uint64_t renewals = 0;  // of the keys that it was opened with
    bool broken = false;
};

}  // namespace

struct Dialler::State {
    explicit State(std::shared_ptr<const transport::Security> s) : security(std::move(s)) {}

    const std::shared_ptr<const transport::Security> security;
    std::map<std::string, std::shared_ptr<Line>> lines;  // by address, the newest
    std::set<Call*> calls;
    std::set<int32_t> cut;
    bool closed = false;
    transport::CallTracker in_flight;
};

/// The hold keeps gRPC from OnDone, after which nothing may be begun, until a read has told the
/// shard that the call is over.
class Dialler::Call final : public ByteFlow,
                            public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
  public:
    Call(io::Shard& home, State& state, std::shared_ptr<Line> line, int32_t to)
        : ByteFlow(home),
          alive_(state.in_flight.enter()),
          state_(state),
          line_(std::move(line)),
          stub_(line_->channel),
          to_(to) {}

    void start(const RelayedClient& client) {
        self_ = shared_from_this();
        state_.calls.insert(this);
        context_.AddMetadata(kClientKey, client.address);
        context_.AddMetadata(kListenerKey, client.listener);
        if (client.principal->authenticated)
            context_.AddMetadata(kPrincipalKey, client.principal->name);
        if (client.principal->node) context_.AddMetadata(kNodeKey, "1");
        if (client.principal->by_token) context_.AddMetadata(kTokenKey, "1");
        for (const auto& group : client.principal->groups) context_.AddMetadata(kGroupKey, group);
        if (client.family == config::ClientFamily::other ||
            client.family == config::ClientFamily::early_cli)
            context_.AddMetadata(kOtherFamilyKey, "1");
        stub_.PrepareBidiStreamingCall(&context_, kMethod, {}, this);
        AddHold();
        StartCall();
    }
    int32_t to() const { return to_; }

    void OnReadDone(bool ok) override { read_done(ok); }
    void OnWriteDone(bool ok) override { write_done(ok); }
    void OnDone(const grpc::Status& status) override {
        home().post([this, how = transport::from_grpc(status)] { done(how); });
    }

  private:
    void start_read(grpc::ByteBuffer* to) override { StartRead(to); }
    void start_write(const grpc::ByteBuffer* from) override { StartWrite(from); }
    void finish_writing() override {
        if (!over_ && !std::exchange(finished_, true)) StartWritesDone();
    }
    void no_more_input() override {
        if (!std::exchange(over_, true)) RemoveHold();
    }
    void cancel() override { context_.TryCancel(); }

    void done(const base::Status& how) {
        const auto self = std::exchange(self_, nullptr);
        forget_timer();
        state_.calls.erase(this);
        // A slow DNS lookup outlasts the calls that wait for it, and a new channel would repeat it.
        const bool connecting =
            absl::IsCancelled(how) && line_->channel->GetState(false) == GRPC_CHANNEL_CONNECTING;
        if (!how.ok() && !connecting) line_->broken = true;
        input_ended(how);
        // Who uses the connection may let go of it later.
        line_.reset();
        alive_.reset();
    }

    std::shared_ptr<void> alive_;
    State& state_;
    std::shared_ptr<Line> line_;
    grpc::GenericStub stub_;
    const int32_t to_;
    grpc::ClientContext context_;
    bool finished_ = false;
    std::shared_ptr<ByteFlow> self_;  // until gRPC is done with it
};

Dialler::Dialler(io::Shard& home, std::shared_ptr<const transport::Security> security)
    : home_(home), state_(std::make_unique<State>(std::move(security))) {}

Dialler::~Dialler() { stop(); }

std::unique_ptr<io::Stream> Dialler::dial(const std::string& address, int32_t to,
                                          const RelayedClient& client) {
    CHECK(home_.here());
    if (state_->closed) return nullptr;
    auto& line = state_->lines[address];
    const auto renewals = transport::renewals(state_->security);
    if (line == nullptr || line->broken || line.use_count() > kMostStreams ||
        line->renewals != renewals)
        line = std::make_shared<Line>(
            Line{.channel = transport::connect(address, {.security = state_->security}),
                 .renewals = renewals});
    const auto call = std::make_shared<Call>(home_, *state_, line, to);
    call->start(client);
    if (state_->cut.contains(to)) call->cut_off(2 * kProbe);
    return stream_of(call, address);
}

void Dialler::redial() { state_->lines.clear(); }

void Dialler::set_cut(std::set<int32_t> nodes) {
    state_->cut = std::move(nodes);
    for (auto* call : state_->calls)
        if (state_->cut.contains(call->to())) call->cut_off(2 * kProbe);
}

void Dialler::stop() {
    CHECK(!home_.here()) << "stop() called on the shard";
    if (std::exchange(stopped_, true)) return;
    home_.post([state = state_.get()] {
        state->closed = true;
        state->lines.clear();
        for (auto* call : std::set(state->calls)) call->give_up();
        state->in_flight.close();
    });
    state_->in_flight.wait();
}

}  // namespace broker::rpc
