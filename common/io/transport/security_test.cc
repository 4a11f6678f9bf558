#include "common/io/transport/security.h"

#include <gmock/gmock.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>

#include <future>

#include "common/io/run_on.h"
#include "common/io/socket_fixture.h"
#include "common/io/transport/caller.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/fixture.h"
#include "common/io/transport/key_trial.h"
#include "common/io/transport/server.h"
#include "proto/broker.grpc.pb.h"

namespace transport {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;

constexpr char kProduce[] = "/moldau.broker.v1.Broker/Produce";
constexpr char kNodeMethod[] = "/moldau.broker.v1.Broker/AddToTransaction";
constexpr char kTransfer[] = "/moldau.controller.v1.Controller/Transfer";
constexpr char kWatch[] = "/grpc.health.v1.Health/Watch";
/// The error that an untrusted client sees, whether TCP reports a close or a reset.
constexpr char kNotTrusted[] = "does not trust the certificate that it is shown";

/// Responds with the caller's principal.
class PrincipalEchoService final
    : public moldau::broker::v1::Broker::WithRawCallbackMethod_Produce<
          moldau::broker::v1::Broker::WithRawCallbackMethod_AddToTransaction<
              moldau::broker::v1::Broker::Service>> {
  public:
    explicit PrincipalEchoService(const Security* security) : security_(security) {}
    grpc::ServerUnaryReactor* Produce(grpc::CallbackServerContext* context, const grpc::ByteBuffer*,
                                      grpc::ByteBuffer* reply) override {
        return respond(*context, *reply);
    }
    grpc::ServerUnaryReactor* AddToTransaction(grpc::CallbackServerContext* context,
                                               const grpc::ByteBuffer*,
                                               grpc::ByteBuffer* reply) override {
        return respond(*context, *reply);
    }

  private:
    grpc::ServerUnaryReactor* respond(grpc::CallbackServerContext& context,
                                      grpc::ByteBuffer& reply) const {
        reply = to_grpc(peer_of(context, security_).principal);
        auto* reactor = context.DefaultReactor();
        reactor->Finish(grpc::Status::OK);
        return reactor;
    }

    const Security* security_;
};

class SecurityTest : public testing::Test {
  protected:
    ~SecurityTest() override { stop(); }

    void serve(std::shared_ptr<Security> security) {
        stop();
        service_ = std::make_unique<PrincipalEchoService>(security.get());
        auto server = Server::start({.address = "127.0.0.1:0", .security = std::move(security)},
                                    {service_.get()});
        ASSERT_TRUE(server.ok()) << server.status();
        server_ = *std::move(server);
    }
    void stop() {
        if (server_) server_->stop();
        server_.reset();
    }

    /// Calls on a new connection, and returns the response or the error.
    std::string call_server(std::shared_ptr<Security> as, const char* method = kProduce,
                            const std::string& host = "localhost") {
        Caller caller(shards_->at(0), {.security = std::move(as)});
        return call_server(caller, method, host);
    }
    std::string call_server(Caller& caller, const char* method = kProduce,
                            const std::string& host = "localhost") {
        return io::wait_for<std::string>([&](auto done) {
            shards_->at(0).post([&, done = std::move(done)]() mutable {
                caller.call(host + ":" + std::to_string(server_->port()), -1, method,
                            to_grpc(std::string("?")), milliseconds(5000),
                            [done = std::move(done)](const base::Status& status,
                                                     grpc::ByteBuffer& reply) mutable {
                                done(status.ok() ? from_grpc(reply) : status.ToString());
                            });
            });
        });
    }

    std::string address() const { return "localhost:" + std::to_string(server_->port()); }
    /// Opens a stream that never ends by itself, and returns a future of its final status.
    std::future<base::Status> watch(Caller& caller) {
        std::promise<base::Status> end;
        auto ended = end.get_future();
        io::wait_for([&](auto opened) {
            io::run_on(shards_->at(0), [&] {
                caller.stream(
                    address(), -1, kWatch, to_grpc(std::string()), milliseconds(60'000),
                    [opened = std::move(opened), first = true](grpc::ByteBuffer&) mutable {
                        if (std::exchange(first, false)) opened();
                    },
                    [end = std::move(end)](const base::Status& status, grpc::ByteBuffer&) mutable {
                        end.set_value(status);
                    });
            });
        });
        return ended;
    }

    const Authority ours_;
    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    std::unique_ptr<PrincipalEchoService> service_;
    std::unique_ptr<Server> server_;
};

TEST_F(SecurityTest, CertificatesDistinguishNodesFromClients) {
    serve(ours_.security("node", {"User:CN=admin"}));
    EXPECT_EQ(call_server(ours_.security("node"), kNodeMethod), "User:CN=node");
    EXPECT_EQ(call_server(ours_.security("admin"), kNodeMethod), "User:CN=admin");
    const auto without_hosts = Authority::secure(ours_.keys("admin", 0, {}));
    EXPECT_THAT(call_server(without_hosts, kNodeMethod),
                HasSubstr("is not for the host of a node"));
    EXPECT_THAT(call_server(without_hosts, kTransfer), HasSubstr("UNIMPLEMENTED"))
        << "it is admitted";
    EXPECT_THAT(call_server(ours_.security("ann"), kTransfer), HasSubstr("PERMISSION_DENIED"));
    EXPECT_EQ(call_server(ours_.security("ann"), kProduce), "User:CN=ann");
    EXPECT_THAT(call_server(ours_.security("ann"), kNodeMethod),
                HasSubstr("PERMISSION_DENIED: User:CN=ann is no node of this cluster: add it to "
                          "super.users"));
    EXPECT_THAT(call_server(ours_.security("ann"), "/moldau.raft.v1.Raft/Exchange"),
                HasSubstr("PERMISSION_DENIED"));
}

TEST_F(SecurityTest, RejectsUntrustedCertificates) {
    serve(ours_.security("node"));
    const Authority foreign("a cluster");
    Keys keys = foreign.keys("node");
    keys.trusted = ours_.trusted();
    EXPECT_THAT(call_server(Authority::secure(keys)), HasSubstr(kNotTrusted));
    EXPECT_THAT(call_server(Authority::secure({.trusted = ours_.trusted()})),
                HasSubstr(kNotTrusted));
    EXPECT_THAT(call_server(Authority::secure(ours_.keys("node", 31))), HasSubstr(kNotTrusted));
    EXPECT_THAT(call_server(Authority::secure(ours_.keys("node", -2))), HasSubstr(kNotTrusted));
    EXPECT_EQ(call_server(ours_.security("node")), "User:CN=node");
}

TEST_F(SecurityTest, ANodeIsReachedOnlyByTheNamesInItsCertificate) {
    serve(Authority::secure(ours_.keys("node", 0, {"localhost"})));
    EXPECT_EQ(call_server(ours_.security("node")), "User:CN=node");
    EXPECT_THAT(call_server(ours_.security("node"), kProduce, "127.0.0.1"),
                HasSubstr("certificate is not for the address that was dialled"));
    EXPECT_EQ(call_server(Authority::secure(ours_.keys("node"), {}, false), kProduce, "127.0.0.1"),
              "User:CN=node");
    EXPECT_THAT(call_server(Authority("another").security("node")),
                HasSubstr("not signed by an authority"));
}

TEST_F(SecurityTest, ExplainsThatOnlyOneSideUsesTls) {
    serve(ours_.security("node"));
    EXPECT_THAT(call_server(nullptr), HasSubstr("one side speaks TLS and the other does not"));
    serve(nullptr);
    EXPECT_EQ(call_server(nullptr), "User:ANONYMOUS");
    EXPECT_THAT(call_server(ours_.security("node")), HasSubstr("the other side speaks no TLS"));
}

TEST_F(SecurityTest, AMigratingClusterAcceptsTlsAndPlaintext) {
    const auto node = [&](bool dials_tls) {
        const Security::Settings settings{.mixed = true, .dials_tls = dials_tls};
        return Authority::secure(ours_.keys("node"), settings);
    };
    for (const bool dials_tls : {false, true}) {
        serve(node(dials_tls));
        EXPECT_EQ(call_server(nullptr, kNodeMethod), "User:ANONYMOUS")
            << "a node that is not restarted yet";
        EXPECT_EQ(call_server(node(false), kNodeMethod), "User:ANONYMOUS");
        EXPECT_EQ(call_server(node(true), kNodeMethod), "User:CN=node");
        EXPECT_EQ(call_server(ours_.security("node"), kNodeMethod), "User:CN=node")
            << "the last step is done";
        EXPECT_EQ(call_server(ours_.security("ann")), "User:CN=ann");
        EXPECT_THAT(call_server(ours_.security("ann"), kNodeMethod),
                    HasSubstr("PERMISSION_DENIED"));
        EXPECT_THAT(call_server(Authority("another").security("node")),
                    HasSubstr("not signed by an authority"));
    }
    serve(nullptr);
    EXPECT_EQ(call_server(node(false), kNodeMethod), "User:ANONYMOUS");
    serve(ours_.security("node"));
    EXPECT_EQ(call_server(node(true), kNodeMethod), "User:CN=node");
}

TEST_F(SecurityTest, AMixedListenerDisconnectsSilentClients) {
    const auto both = Authority::secure(ours_.keys("node"), Security::Settings{.mixed = true});
    PrincipalEchoService service(both.get()), another(both.get());
    const auto server = Server::start(
        {.address = "[::]:0", .handshake_timeout = milliseconds(50), .security = both}, {&service});
    ASSERT_TRUE(server.ok()) << server.status();
    io::Client silent((*server)->port()), closed((*server)->port());
    closed.close();
    EXPECT_EQ(silent.receive(1), "");
    const auto taken = "127.0.0.1:" + std::to_string((*server)->port());
    const auto second = Server::start({.address = taken, .security = both}, {&another});
    EXPECT_EQ(second.status().code(), absl::StatusCode::kFailedPrecondition);
    EXPECT_THAT(base::message(second.status()), HasSubstr(taken));
    io::Client open((*server)->port());
    (*server)->stop();
    EXPECT_EQ(open.receive(1), "");
    EXPECT_FALSE(io::Client().connects((*server)->port()));
}

TEST_F(SecurityTest, RenewedKeysAreForNewConnections) {
    const auto node = ours_.security("node");
    const auto client = ours_.security("ann");
    serve(node);
    Caller old(shards_->at(0), {.security = client});
    EXPECT_EQ(call_server(old), "User:CN=ann");

    const Authority next("another authority");
    ASSERT_TRUE(node->renew(next.keys("node")).ok());
    EXPECT_THAT(call_server(old),
                HasSubstr("UNAUTHENTICATED: the certificate's authority CN=a cluster"));
    EXPECT_THAT(call_server(client), HasSubstr("not signed by an authority"));
    EXPECT_EQ(call_server(next.security("ann")), "User:CN=ann");

    ASSERT_TRUE(client->renew(next.keys("bob")).ok());
    EXPECT_EQ(call_server(old), "User:CN=bob") << "who keeps a channel takes another one then";

    EXPECT_FALSE(node->renew({.key = "?", .certificates = "?", .trusted = "?"}).ok());
    EXPECT_EQ(call_server(client), "User:CN=bob");
}

TEST_F(SecurityTest, AStreamEndsWithItsCallersCertificate) {
    const auto node = ours_.security("node");
    serve(node);
    const Keys revoked = ours_.keys("ann"), expiring = ours_.keys("bob", 29);
    Caller ann(shards_->at(0), {.security = Authority::secure(revoked)});
    Caller bob(shards_->at(0), {.security = Authority::secure(expiring)});
    Caller eve(shards_->at(0), {.security = ours_.security("eve")});
    auto of_ann = watch(ann), of_bob = watch(bob), of_eve = watch(eve);

    ASSERT_TRUE(node->renew(node->keys(), ours_.revoking(revoked)).ok());
    EXPECT_THAT(call_server(ann), HasSubstr("is revoked"));
    node->certificates().close_invalid(io::wall_clock());
    EXPECT_TRUE(absl::IsUnavailable(of_ann.get()));
    EXPECT_THAT(call_server(Authority::secure(revoked)), HasSubstr("is revoked"));
    EXPECT_EQ(of_bob.wait_for(milliseconds(0)), std::future_status::timeout);

    node->certificates().close_invalid(io::wall_clock() + 2 * int64_t{86'400'000});
    EXPECT_TRUE(absl::IsUnavailable(of_bob.get()));
    EXPECT_EQ(call_server(eve), "User:CN=eve");
    EXPECT_EQ(of_eve.wait_for(milliseconds(0)), std::future_status::timeout);

    ASSERT_TRUE(node->renew(Authority("next").keys("node")).ok());
    node->certificates().close_invalid(io::wall_clock());
    EXPECT_TRUE(absl::IsUnavailable(of_eve.get()));
}

TEST_F(SecurityTest, AStreamEndsWithItsServersCertificate) {
    const auto server = ours_.security("node"), client = ours_.security("node");
    serve(server);
    Caller caller(shards_->at(0), {.security = client});
    auto ended = watch(caller);
    ASSERT_TRUE(client->renew(client->keys(), ours_.revoking(server->keys())).ok());
    client->certificates().close_invalid(io::wall_clock());
    EXPECT_TRUE(absl::IsUnavailable(ended.get()));
    EXPECT_THAT(call_server(client), HasSubstr("is revoked"));
}

TEST_F(SecurityTest, NewKeysAreTriedOnTheOtherNodes) {
    serve(ours_.security("node"));
    const auto node = ours_.security("node");
    node->set_members({{base::BrokerId{1}, address()}});
    const auto trial = [&node](const Keys& keys) { return base::message(try_keys(node, keys)); };
    EXPECT_EQ(trial(ours_.keys("node")), "");
    EXPECT_THAT(trial(ours_.keys("renamed")), HasSubstr("User:CN=renamed is no node"));
    Keys foreign = Authority("next").keys("node");
    EXPECT_THAT(trial(foreign), HasSubstr("not signed by an authority that is trusted here"));
    foreign.trusted += ours_.trusted();
    EXPECT_THAT(trial(foreign), HasSubstr(address() + " does not trust the new certificate"));
    stop();
    EXPECT_EQ(trial(foreign), "") << "a node that is down has no say";
}

TEST_F(SecurityTest, AServerNeedsAKeyAndATrustStore) {
    Keys keys = ours_.keys("node");
    keys.trusted.clear();
    const auto start = [](Keys with) {
        return base::message(
            Server::start(
                {.address = "127.0.0.1:0", .security = Authority::secure(std::move(with))}, {})
                .status());
    };
    EXPECT_THAT(start(keys), HasSubstr("set ssl.truststore.location"));
    EXPECT_THAT(start({.trusted = ours_.trusted()}), HasSubstr("set ssl.keystore.location"));
}

TEST_F(SecurityTest, RejectsACertificateThatNoRuleMaps) {
    const auto made =
        Security::make({.principal_of = [](const X509& one) -> base::Result<std::string> {
                           if (identity::subject_of(one) != "CN=ann")
                               return base::invalid("no rule fits");
                           return "User:ann";
                       }},
                       ours_.keys("node"));
    ASSERT_TRUE(made.ok());
    serve(*made);
    EXPECT_EQ(call_server(ours_.security("ann")), "User:ann");
    EXPECT_THAT(call_server(ours_.security("bob")), HasSubstr("no rule fits"));
}

}  // namespace
}  // namespace transport
