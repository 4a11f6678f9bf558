// gRPC's callback API, whose threads post each message to a shard.
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <string>

#include "bench/baselines/streams_shard.h"
#include "common/base/check.h"
#include "common/io/transport/channel.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/server.h"
#include "common/io/transport/write_turn.h"
#include "proto/replication.grpc.pb.h"

namespace bench {
namespace {

template <class Reactor>
class CallbackStream final : public Stream, public Reactor {
  public:
    explicit CallbackStream(Node& node)
        : node_(node), out_(transport::to_grpc(std::string(node.message_bytes(), 'x'))) {}

    void read() { this->StartRead(&in_); }
    void send() override {
        if (turn_.taken()) return;  // OnWriteDone() sends again
        turn_.begin();
        this->StartWrite(&out_);
    }

  private:
    void OnReadDone(bool ok) override {
        node_.shard().post([this, ok] {
            if (!ok) return node_.on_closed(base::unavailable("a read failed"));
            node_.on_message(*this);
            read();
        });
    }
    void OnWriteDone(bool) override {
        if (!turn_.end()) return;
        node_.shard().post([this] {
            turn_.told();
            send();
        });
    }

    Node& node_;
    const grpc::ByteBuffer out_;
    grpc::ByteBuffer in_;
    transport::WriteTurn turn_;
};

/// Its call is never finished.
class ServerReactor : public grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
    void OnDone() override {}
};

using moldau::replication::v1::Replication;

class CallbackService final
    : public Replication::WithRawCallbackMethod_Follow<Replication::Service> {
  public:
    explicit CallbackService(Leader& leader) : leader_(leader) {}

    ServerReactor* Follow(grpc::CallbackServerContext*) override {
        auto* stream = new CallbackStream<ServerReactor>(leader_);  // lives until the process ends
        stream->read();
        leader_.shard().post([this, stream] { leader_.on_open(*stream); });
        return stream;
    }

  private:
    Leader& leader_;
};

}  // namespace

void lead_by_callbacks(Measurement& measurement) {
    Leader leader(measurement);
    CallbackService service(leader);
    const auto server = transport::Server::start({.address = address_of(0)}, {&service});
    CHECK(server.ok()) << server.status();
    measurement.announce((*server)->port());
    leave_to_shard();
}

void follow_by_callbacks(uint16_t port) {
    Follower follower;
    grpc::GenericStub stub(transport::connect(address_of(port), {}));
    grpc::ClientContext context;
    CallbackStream<grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>> stream(follower);
    stub.PrepareBidiStreamingCall(&context, follow_method, {}, &stream);
    stream.AddHold();  // the shard starts operations outside gRPC's callbacks
    stream.read();
    stream.StartCall();
    leave_to_shard();
}

}  // namespace bench
