#include "replication/streams/entrance.h"

#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <atomic>
#include <string>
#include <utility>

#include "common/io/transport/convert.h"
#include "common/io/transport/direct/shard_hint.h"
#include "common/io/transport/write_turn.h"
#include "proto/replication.grpc.pb.h"
#include "replication/streams/buffers.h"
#include "replication/streams/follower_call.h"
#include "replication/streams/wire.h"

namespace replication::streams {

namespace {

namespace v1 = moldau::replication::v1;

using Reactor = grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>;

/// For what is still being written when a stream ends: to a follower that takes nothing it never
/// is. Who is cut short is not told why.
constexpr std::chrono::milliseconds kPatience{500};
/// Followers keep reconnecting to a stalled shard. Beyond this, gRPC's library gets their sockets,
/// and closes those that they have given up.
constexpr int kMaxQueuedSockets = 128;

class Refusal final : public Reactor {
  public:
    explicit Refusal(const base::Status& why) { Finish(transport::to_grpc(why)); }
    void OnDone() override { delete this; }
};

base::Result<Hello> read_hello(const grpc::CallbackServerContext& context) {
    const auto& metadata = context.client_metadata();
    if (metadata.count(kHelloKey) != 1) return base::invalid("a stream needs one hello");
    const auto& bytes = metadata.find(kHelloKey)->second;
    return decode_hello({bytes.data(), bytes.size()});
}

/// A call that gRPC's library serves: of an older release, or through a proxy. What gRPC reports on
/// its threads is posted to the shard at once, and each next step is begun there. gRPC calls OnDone
/// only after our Finish, so until then `this` is valid.
class LibraryFollowerCall final : public FollowerCall, public Reactor {
  public:
    LibraryFollowerCall(Home home, grpc::CallbackServerContext& context, Hello hello)
        : FollowerCall(std::move(home)), context_(context) {
        home_.shard.post([this, hello = std::move(hello)] {
            open(hello);
            read();
        });
    }

    void OnReadDone(bool ok) override {
        home_.shard.post([this, ok, message = transport::from_grpc(in_)] {
            if (!ok) return end(base::ok());
            receive(base::as_bytes(message));
            read();
        });
    }
    void OnWriteDone(bool) override {
        if (turn_.end()) home_.shard.post([this] { written(); });
    }
    void OnDone() override {
        home_.shard.post([self = std::unique_ptr<FollowerCall>(this)] {});
    }

  private:
    void read() {
        if (!has_ended()) StartRead(&in_);
    }
    bool writable() override { return !turn_.taken(); }
    void send(std::vector<base::Slice> message) override {
        out_ = to_buffer(message);
        turn_.begin();
        StartWrite(&out_);
    }
    void finish(const base::Status& why) override {
        status_ = transport::to_grpc(why);
        if (!turn_.taken()) Finish(status_);
        else if (!why.ok())
            patience_ = home_.shard.after(kPatience, [this] { context_.TryCancel(); });
    }
    void written() {
        turn_.told();
        if (has_ended()) Finish(status_);
        else write();
    }

    grpc::CallbackServerContext& context_;
    grpc::ByteBuffer in_;
    grpc::ByteBuffer out_;
    transport::WriteTurn turn_;
    grpc::Status status_;
    std::unique_ptr<io::Timer> patience_;
};

}  // namespace

class Entrance::Service final
    : public v1::Replication::WithRawCallbackMethod_Follow<v1::Replication::Service>,
      public transport::DirectService {
  public:
    explicit Service(transport::CallTracker& in_flight) : in_flight_(in_flight) {}

    Reactor* Follow(grpc::CallbackServerContext* context) override {
        auto inside = in_flight_.enter();
        if (inside == nullptr)
            return new Refusal(base::unavailable("the broker is starting or stopping"));
        auto hello = read_hello(*context);
        if (!hello.ok()) return new Refusal(hello.status());
        auto home = home_of(hello->wanted, std::move(inside));
        return new LibraryFollowerCall(std::move(home), *context, *std::move(hello));
    }

    void offer(transport::DirectSocket& socket) override {
        if (socket.hint.kind != transport::StreamKind::replication) return;
        auto inside = in_flight_.enter();
        if (inside == nullptr) return;
        auto& queued = queued_sockets_[socket.hint.shard % queued_sockets_.size()];
        if (queued >= kMaxQueuedSockets) return;
        ++queued;
        const auto home = home_of(socket.hint.shard, std::move(inside));
        home.shard.post([home, &queued, taken = std::move(socket)]() mutable {
            --queued;
            serve_directly(home, std::move(taken));
        });
    }

    void lead_to(io::Shards& shards, std::vector<Followers*> followers) {
        shards_ = &shards;
        followers_ = std::move(followers);
        queued_sockets_ = std::vector<std::atomic<int>>(followers_.size());
    }

  private:
    FollowerCall::Home home_of(uint32_t wanted, transport::CallTracker::Token token) const {
        const size_t shard = wanted % followers_.size();
        return {shards_->at(shard), *followers_[shard], static_cast<uint32_t>(followers_.size()),
                std::move(token)};
    }

    transport::CallTracker& in_flight_;
    io::Shards* shards_ = nullptr;
    std::vector<Followers*> followers_;
    std::vector<std::atomic<int>> queued_sockets_;  // by shard
};

Entrance::Entrance(transport::CallTracker& in_flight)
    : service_(std::make_unique<Service>(in_flight)) {}
Entrance::~Entrance() = default;

grpc::Service& Entrance::service() { return *service_; }

void Entrance::lead_to(io::Shards& shards, std::vector<Followers*> by_shard) {
    service_->lead_to(shards, std::move(by_shard));
}

}  // namespace replication::streams
