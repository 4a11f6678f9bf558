#include "broker/rpc/service.h"

#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <array>
#include <atomic>
#include <utility>

#include "broker/network/connections.h"
#include "broker/network/kafka_client.h"
#include "broker/peers/forwarder.h"
#include "broker/rpc/direct_produce_call.h"
#include "broker/rpc/reactors.h"
#include "broker/rpc/relayed.h"
#include "broker/rpc/served_transaction_stream.h"
#include "common/io/run_on.h"
#include "common/io/transport/convert.h"
#include "proto/broker.grpc.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;

constexpr size_t kMostCalls = 4096;
/// Beside max.connections, in which they count too.
constexpr size_t kMostRelays = 16'384;
/// For clients to read what was sent before the end, when the broker stops.
constexpr std::chrono::milliseconds kReadingTime{300};

/// Ends a call on gRPC's own thread.
template <class Reactor>
class Refused final : public Reactor {
  public:
    explicit Refused(const base::Status& status) { this->Finish(transport::to_grpc(status)); }
    void OnDone() override { delete this; }
};

}  // namespace

struct Service::State {
    explicit State(std::shared_ptr<const transport::Security> s) : security(std::move(s)) {}

    std::array<Gate*, 4> gates() { return {&gate, &relays, &coordination, &transaction_streams}; }

    const std::shared_ptr<const transport::Security> security;
    Gate gate{kMostCalls};
    Gate relays{kMostRelays};
    Gate coordination{kMostCalls};  // of other brokers; however many calls of clients there are
    Gate transaction_streams{kMostCalls};
    std::atomic<size_t> turn{0};
    // By shard; there while the gates are open.
    std::vector<std::unique_ptr<KafkaClient>> kafka;
    std::vector<std::unique_ptr<Calls>> calls;
    Connections* connections = nullptr;  // likewise
};

using RawLeaveGroup = v1::Broker::WithRawCallbackMethod_LeaveGroup<
    v1::Broker::WithRawCallbackMethod_ShareConsume<v1::Broker::Service>>;
using RawKafkaMethods = v1::Broker::WithRawCallbackMethod_Metadata<
    v1::Broker::WithRawCallbackMethod_InitProducerId<v1::Broker::WithRawCallbackMethod_ListOffsets<
        v1::Broker::WithRawCallbackMethod_JoinGroup<v1::Broker::WithRawCallbackMethod_OffsetCommit<
            v1::Broker::WithRawCallbackMethod_OffsetFetch<
                v1::Broker::WithRawCallbackMethod_EndTransaction<
                    v1::Broker::WithRawCallbackMethod_CreateTopic<
                        v1::Broker::WithRawCallbackMethod_DeleteTopic<RawLeaveGroup>>>>>>>>>;
using RawShareMethods = v1::Broker::WithRawCallbackMethod_ShareState<
    v1::Broker::WithRawCallbackMethod_DrainSharePartitions<RawKafkaMethods>>;
using RawMethods = v1::Broker::WithRawCallbackMethod_Produce<
    v1::Broker::WithRawCallbackMethod_Fetch<v1::Broker::WithRawCallbackMethod_ProduceStream<
        v1::Broker::WithRawCallbackMethod_FetchStream<v1::Broker::WithRawCallbackMethod_Relay<
            v1::Broker::WithRawCallbackMethod_AddToTransaction<
                v1::Broker::WithRawCallbackMethod_WriteMarkers<RawShareMethods>>>>>>>;

/// The messages are taken as bytes: what can't be read is refused in our words, and what is large
/// is not copied more often than need be.
class Service::Methods final : public RawMethods, public transport::DirectService {
  public:
    explicit Methods(State& state) : state_(state) {}

    UnaryReactor* Produce(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                          grpc::ByteBuffer* reply) override {
        return answer(Method::produce, *context, *request, *reply);
    }
    UnaryReactor* Fetch(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                        grpc::ByteBuffer* reply) override {
        return answer(Method::fetch, *context, *request, *reply);
    }
    UnaryReactor* Metadata(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                           grpc::ByteBuffer* reply) override {
        return answer(Method::metadata, *context, *request, *reply);
    }
    UnaryReactor* InitProducerId(grpc::CallbackServerContext* context,
                                 const grpc::ByteBuffer* request,
                                 grpc::ByteBuffer* reply) override {
        return answer(Method::init_producer_id, *context, *request, *reply);
    }
    UnaryReactor* ListOffsets(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                              grpc::ByteBuffer* reply) override {
        return answer(Method::list_offsets, *context, *request, *reply);
    }
    WriteReactor* JoinGroup(grpc::CallbackServerContext* context,
                            const grpc::ByteBuffer* request) override {
        return admit(state_.gate, *context, answer_member, *request);
    }
    UnaryReactor* LeaveGroup(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                             grpc::ByteBuffer* reply) override {
        return answer(Method::leave_group, *context, *request, *reply);
    }
    BidiReactor* ShareConsume(grpc::CallbackServerContext* context) override {
        return admit(state_.gate, *context, answer_share_consumer);
    }
    UnaryReactor* OffsetCommit(grpc::CallbackServerContext* context,
                               const grpc::ByteBuffer* request, grpc::ByteBuffer* reply) override {
        return answer(Method::offset_commit, *context, *request, *reply);
    }
    UnaryReactor* OffsetFetch(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                              grpc::ByteBuffer* reply) override {
        return answer(Method::offset_fetch, *context, *request, *reply);
    }
    UnaryReactor* EndTransaction(grpc::CallbackServerContext* context,
                                 const grpc::ByteBuffer* request,
                                 grpc::ByteBuffer* reply) override {
        return answer(Method::end_transaction, *context, *request, *reply);
    }
    UnaryReactor* CreateTopic(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                              grpc::ByteBuffer* reply) override {
        return answer(Method::create_topic, *context, *request, *reply);
    }
    UnaryReactor* DeleteTopic(grpc::CallbackServerContext* context, const grpc::ByteBuffer* request,
                              grpc::ByteBuffer* reply) override {
        return answer(Method::delete_topic, *context, *request, *reply);
    }
    BidiReactor* ProduceStream(grpc::CallbackServerContext* context) override {
        return admit(state_.gate, *context, answer_produces);
    }
    WriteReactor* FetchStream(grpc::CallbackServerContext* context,
                              const grpc::ByteBuffer* request) override {
        return admit(state_.gate, *context, answer_fetches, *request);
    }
    BidiReactor* Relay(grpc::CallbackServerContext* context) override {
        const auto accept = [this](std::unique_ptr<io::Stream> stream, const RelayedClient& of) {
            state_.connections->accept(std::move(stream), of.listener, &of);
        };
        return admit(state_.relays, *context, take_relay, accept);
    }
    UnaryReactor* AddToTransaction(grpc::CallbackServerContext* context,
                                   const grpc::ByteBuffer* request,
                                   grpc::ByteBuffer* reply) override {
        return admit(state_.coordination, *context, answer_one, Method::add_to_transaction,
                     *request, *reply);
    }
    WriteReactor* WriteMarkers(grpc::CallbackServerContext* context,
                               const grpc::ByteBuffer* request) override {
        return admit(state_.coordination, *context, answer_markers, *request);
    }
    WriteReactor* ShareState(grpc::CallbackServerContext* context,
                             const grpc::ByteBuffer* request) override {
        return admit(state_.coordination, *context, answer_share_state, *request);
    }
    UnaryReactor* DrainSharePartitions(grpc::CallbackServerContext* context,
                                       const grpc::ByteBuffer* request,
                                       grpc::ByteBuffer* reply) override {
        return admit(state_.coordination, *context, answer_one, Method::drain_share_partitions,
                     *request, *reply);
    }

    void offer(transport::DirectSocket& socket) override {
        if (socket.hint.kind == transport::StreamKind::transactions) offer_transactions(socket);
        if (socket.hint.kind == transport::StreamKind::produce) offer_produces(socket);
    }

  private:
    void offer_transactions(transport::DirectSocket& socket) {
        Gate& gate = state_.transaction_streams;
        if (gate.enter(0) != Gate::Entry::in) return;
        Calls& calls = *state_.calls[socket.hint.shard % state_.calls.size()];
        serve_transaction_stream(calls, Pass(gate, 0), std::move(socket));
    }

    /// If the gate rejects the call, gRPC's library serves the connection and reports why.
    void offer_produces(transport::DirectSocket& socket) {
        if (state_.security != nullptr) return;
        Client client = client_at(socket.socket.get());
        const size_t share = share_key(client);
        if (state_.gate.enter(share) != Gate::Entry::in) return;
        serve_produce_stream(next_shard(), Pass(state_.gate, share), std::move(client),
                             std::move(socket));
    }

    Calls& next_shard() { return *state_.calls[state_.turn++ % state_.calls.size()]; }

    /// A call of a client that has one request and one reply.
    UnaryReactor* answer(Method method, grpc::CallbackServerContext& context,
                         const grpc::ByteBuffer& request, grpc::ByteBuffer& reply) {
        return admit(state_.gate, context, answer_one, method, request, reply);
    }

    /// Calls `begin` with the call and `args`, unless the gate refuses the call.
    template <class Reactor, class... Parameters, class... Args>
    Reactor* admit(Gate& gate, grpc::CallbackServerContext& context,
                   Reactor* (*begin)(AdmittedCall, Parameters...), Args&&... args) {
        Client client = client_of(context, state_.security.get());
        const size_t share = share_key(client);
        switch (gate.enter(share)) {
            case Gate::Entry::closed:
                return new Refused<Reactor>(base::unavailable(not_taken));
            case Gate::Entry::full:
                return new Refused<Reactor>(base::exhausted("too many requests in flight"));
            case Gate::Entry::over_share:
                return new Refused<Reactor>(base::exhausted(
                    "too many requests of this client in flight: close the streams that it no "
                    "longer uses"));
            case Gate::Entry::in:
                break;
        }
        return begin({next_shard(), Pass(gate, share), std::move(client), context},
                     std::forward<Args>(args)...);
    }

    State& state_;
};

Service::Service(std::shared_ptr<const transport::Security> security)
    : state_(std::make_unique<State>(std::move(security))),
      methods_(std::make_unique<Methods>(*state_)) {}

Service::~Service() = default;

grpc::Service& Service::service() { return *methods_; }

void Service::open(Services& services, const std::vector<std::unique_ptr<Local>>& locals,
                   Forwarder& forwarder, Connections& connections) {
    state_->connections = &connections;
    for (const auto& local : locals) {
        auto& kafka = *state_->kafka.emplace_back(std::make_unique<KafkaClient>(services, *local));
        state_->calls.push_back(std::make_unique<Calls>(
            Host{services, *local, forwarder, kafka, state_->security.get()}));
    }
    for (Gate* gate : state_->gates()) gate->open();
}

void Service::stop() {
    const auto end = [](Calls& calls, void (Work::*how)(const base::Status&)) {
        for (auto* work : std::set(calls.works))
            (work->*how)(base::unavailable("the broker is stopping"));
    };
    for (Gate* gate : state_->gates()) gate->close();
    for (auto& calls : state_->calls)
        calls->host.local.shard.post([&calls = *calls, end] {
            calls.closed = true;
            end(calls, &Work::end);
            calls.abort_timer = calls.host.local.shard.after(
                kReadingTime, [&calls, end] { end(calls, &Work::abort); });
        });
    // What was asked for a call is in the gate until it is answered.
    for (auto& kafka : state_->kafka) kafka->stop();
    for (Gate* gate : state_->gates()) gate->wait();
    for (auto& calls : state_->calls)
        io::run_on(calls->host.local.shard, [&calls = *calls] { calls.abort_timer.reset(); });
}

}  // namespace broker::rpc
