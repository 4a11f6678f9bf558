#include "common/io/transport/direct/call.h"

#include <gmock/gmock.h>
#include <grpcpp/support/server_callback.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <future>
#include <list>
#include <string>
#include <vector>

#include "common/base/text_slice.h"
#include "common/io/run_on.h"
#include "common/io/socket.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/fixture.h"
#include "common/io/transport/handshakes.h"
#include "common/io/transport/server.h"
#include "common/io/transport/sockets.h"
#include "proto/replication.grpc.pb.h"

namespace transport {
namespace {

using namespace std::chrono_literals;
using FollowService = moldau::replication::v1::Replication::WithRawCallbackMethod_Follow<
    moldau::replication::v1::Replication::Service>;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr DirectCall::Options follow{.method = "/moldau.replication.v1.Replication/Follow",
                                     .hello_key = "hello-bin",
                                     .max_message_bytes = 8 << 20,
                                     .handshake_timeout = 10min,
                                     .keepalive_timeout = 10min};

/// Returns each message, and ends the call with ABORTED after an empty one.
class DirectEcho final : public DirectCall::Events {
  public:
    DirectEcho(io::Shard& shard, DirectSocket socket)
        : call_(shard, *this, follow, std::move(socket)) {}

  private:
    void on_hello(const std::string& hello) override { send("direct " + hello); }
    void on_message(base::View message) override {
        if (message.empty()) call_.finish(absl::AbortedError("100 % done"));
        else send(std::string(base::as_text(message)));
    }
    void send(std::string message) {
        pending_ = std::move(message);
        on_writable();
    }
    void on_writable() override {
        if (!pending_.empty() && call_.writable())
            call_.write({base::slice_of(std::exchange(pending_, {}))});
    }
    void on_closed(const base::Status&) override {}

    DirectCall call_;
    std::string pending_;
};

/// The same in gRPC's library.
struct LibraryEcho final : grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
    explicit LibraryEcho(const std::string& hello) : buffer(to_grpc("library " + hello)) {
        StartWrite(&buffer);
    }
    void OnWriteDone(bool) override { StartRead(&buffer); }
    void OnReadDone(bool ok) override {
        if (ok && buffer.Length() > 0) StartWrite(&buffer);
        else Finish({grpc::StatusCode::ABORTED, "100 % done"});
    }
    void OnDone() override { delete this; }

    grpc::ByteBuffer buffer;
};

/// Serves shard 1 directly, and leaves all others to the library.
class TwoEchoes final : public FollowService, public DirectService {
  public:
    explicit TwoEchoes(io::Shard& shard) : shard_(shard) {}

    void offer(DirectSocket& socket) override {
        if (socket.hint.shard != 1) return;
        shard_.post([this, socket = std::move(socket)]() mutable {
            calls.emplace_back(shard_, std::move(socket));
        });
    }
    LibraryEcho* Follow(grpc::CallbackServerContext* context) override {
        const auto hello = context->client_metadata().find("hello-bin")->second;
        return new LibraryEcho({hello.data(), hello.size()});
    }

    std::list<DirectEcho> calls;

  private:
    io::Shard& shard_;
};

class DirectCallTest : public testing::Test, protected DirectCall::Events {
  protected:
    ~DirectCallTest() override {
        server.reset();
        io::run_on(shard, [this] { service->calls.clear(); });
        shards->stop();
    }

    void serve(std::shared_ptr<const Security> security = nullptr) {
        server = *Server::start({.address = "localhost:0", .security = std::move(security)},
                                {service.get()});
    }
    /// Sends one message of the script for each that it receives, and returns the final status.
    base::Status call(DirectCall::Target target, const DirectCall::Options& options = follow) {
        if (target.address.empty()) target.address = "localhost:" + std::to_string(server->port());
        received.clear();
        closed = {};
        auto status = closed.get_future();
        DirectCall::Events& events = *this;
        shard.post([&] { client.emplace(shard, events, options, target, "hi"); });
        return status.get();
    }
    void expect_echo(const DirectCall::Target& target, const std::string& greeting) {
        script = {"short", std::string(5 << 20, 'x'), ""};
        EXPECT_EQ(call(target), absl::AbortedError("100 % done"));
        EXPECT_TRUE((received == std::vector{greeting, script[0], script[1]})) << greeting;
    }

    void on_message(base::View message) override {
        received.emplace_back(base::as_text(message));
        if (received.size() > script.size()) when_idle();
        else on_writable();
    }
    void on_writable() override {
        if (client->writable()) client->write({base::slice_of(script[received.size() - 1])});
    }
    void on_closed(const base::Status& status) override {
        client.reset();
        std::exchange(closed, {}).set_value(status);
    }

    const std::unique_ptr<io::Shards> shards = io::Shards::start(1, 0);
    io::Shard& shard = shards->at(0);
    const std::unique_ptr<TwoEchoes> service = std::make_unique<TwoEchoes>(shard);
    std::unique_ptr<Server> server;
    const Authority authority;
    std::optional<DirectCall> client;
    std::vector<std::string> script, received;
    base::Function<void()> when_idle = [this] { client->cancel(base::ok()); };
    std::promise<base::Status> closed;
};

TEST_F(DirectCallTest, TalksToEitherKindOfServer) {
    serve();
    expect_echo({.shard = 1}, "direct hi");
    expect_echo({.shard = 2}, "library hi");
    expect_echo({}, "library hi");
}

TEST_F(DirectCallTest, TalksToEitherKindOfServerByTls) {
    const auto node = authority.security("node");
    serve(node);
    expect_echo({.security = node, .shard = 1}, "direct hi");
    expect_echo({.security = node, .shard = 2}, "library hi");
}

TEST_F(DirectCallTest, AMigratingServerAcceptsBoth) {
    const auto node = Authority::secure(authority.keys("node"), Security::Settings{.mixed = true});
    serve(node);
    expect_echo({.security = node, .shard = 1}, "direct hi");
    expect_echo({.shard = 1}, "direct hi");
}

TEST_F(DirectCallTest, OnlyNodesGetPastASecuredServer) {
    serve(authority.security("node"));
    EXPECT_TRUE(closed_immediately(call({.shard = 1}))) << "plaintext";
    EXPECT_THAT(received, ElementsAre());
    EXPECT_TRUE(
        absl::IsPermissionDenied(call({.security = authority.security("ann"), .shard = 1})));
    EXPECT_THAT(received, ElementsAre());
    Keys foreign = Authority("another").keys("node");
    foreign.trusted = authority.trusted();
    for (const Keys& keys : {foreign, Keys{.trusted = authority.trusted()}}) {
        EXPECT_TRUE(absl::IsUnavailable(call({.security = Authority::secure(keys), .shard = 1})));
        EXPECT_THAT(received, ElementsAre());
    }
}

TEST_F(DirectCallTest, TheClientVerifiesTheServer) {
    const Keys keys = authority.keys("node", 0, {"elsewhere"});
    serve(Authority::secure(keys));
    const auto reason = [this](const std::shared_ptr<const Security>& security) {
        const auto status = call({.security = security, .shard = 1});
        EXPECT_TRUE(is_handshake_failure(status)) << status;
        return base::message(status);
    };
    EXPECT_THAT(reason(Authority::secure(keys)), HasSubstr("not for the address"));
    EXPECT_THAT(reason(Authority("another").security("node")), HasSubstr("not signed"));
    const auto revoking = Authority::secure(keys, {}, false);
    ASSERT_TRUE(revoking->renew(keys, authority.revoking(keys)).ok());
    EXPECT_THAT(reason(revoking), HasSubstr("revoked"));
    expect_echo({.security = Authority::secure(keys, {}, false), .shard = 1}, "direct hi");
}

TEST_F(DirectCallTest, RevokingACertificateEndsItsCalls) {
    const Keys keys = authority.keys("node"), revoked = authority.keys("node");
    const auto node = Authority::secure(keys);
    serve(node);
    when_idle = [&] {
        ASSERT_TRUE(node->renew(keys, authority.revoking(revoked)).ok());
        node->certificates().close_invalid(io::wall_clock());
    };
    const DirectCall::Target target{.security = Authority::secure(revoked), .shard = 1};
    EXPECT_TRUE(absl::IsUnavailable(call(target)));
    EXPECT_THAT(received, ElementsAre("direct hi"));
    EXPECT_TRUE(absl::IsUnauthenticated(call(target)));
}

TEST_F(DirectCallTest, OtherMethodsAndOversizedMessagesAreRejected) {
    serve();
    auto other = follow;
    other.method = "/moldau.raft.v1.Raft/Exchange";
    EXPECT_TRUE(absl::IsUnimplemented(call({.shard = 1}, other)));
    other = follow;
    other.hello_key = "other-bin";
    EXPECT_TRUE(absl::IsInvalidArgument(call({.shard = 1}, other)));
    script = {std::string(follow.max_message_bytes + 1, 'x')};
    EXPECT_TRUE(absl::IsResourceExhausted(call({.shard = 1})));
}

TEST_F(DirectCallTest, ASilentPeerIsDisconnected) {
    std::unique_ptr<io::Stream> accepted;
    auto listener = io::Listener::start(*shards, "127.0.0.1", 0, [&](auto stream) {
                        accepted = std::move(stream);
                    }).value();
    auto quick = follow;
    quick.keepalive_time = quick.keepalive_timeout = 10ms;
    EXPECT_THAT(base::message(call({"127.0.0.1:" + std::to_string(listener->port())}, quick)),
                HasSubstr("keepalive"));
    listener.reset();
    io::run_on(shard, [&] { accepted.reset(); });
}

TEST_F(DirectCallTest, APausedCallReadsNothingAndStaysOpen) {
    serve();
    auto quick = follow;
    quick.keepalive_time = 10ms;
    quick.keepalive_timeout = 500ms;
    std::unique_ptr<io::Timer> resume;
    when_idle = [&] {
        if (resume != nullptr) return client->cancel(base::ok());
        client->set_paused(true);
        script = {"late"};
        on_writable();
        resume = shard.after(2 * quick.keepalive_timeout, [&] {
            EXPECT_THAT(received, ElementsAre("direct hi"));
            client->set_paused(false);
        });
    };
    EXPECT_EQ(call({.shard = 1}, quick), base::ok());
    EXPECT_THAT(received, ElementsAre("direct hi", "late"));
    io::run_on(shard, [&] { resume.reset(); });
}

TEST_F(DirectCallTest, BothSidesTimeOutWritesThatAreNotAcknowledged) {
    serve();
    std::vector<unsigned> timeouts_ms;
    when_idle = [&] {
        const std::string port = ":" + std::to_string(server->port());
        for (const OpenSocket& socket : open_sockets()) {
            if (socket.local_port != server->port() && !socket.peer.ends_with(port)) continue;
            socklen_t size = sizeof(unsigned);
            ::getsockopt(socket.descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT,
                         &timeouts_ms.emplace_back(), &size);
        }
        client->cancel(base::ok());
    };
    EXPECT_TRUE(call({}).ok());
    EXPECT_THAT(timeouts_ms, testing::UnorderedElementsAre(2000u, 600'000u));
}

TEST_F(DirectCallTest, ARefusedConnectionIsNamed) {
    serve();
    const std::string port = std::to_string(server->port());
    server->stop();
    for (const std::string host : {"127.0.0.1:", "localhost:"})
        EXPECT_THAT(base::message(call({host + port})), testing::EndsWith("Connection refused"));
    EXPECT_THAT(base::message(call({"localhost"})), HasSubstr("is not HOST:PORT"));
}

}  // namespace
}  // namespace transport
