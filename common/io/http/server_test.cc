#include "common/io/http/server.h"

#include <gmock/gmock.h>

#include <chrono>

#include "common/io/socket_fixture.h"
#include "common/io/tls/fixture.h"
#include "common/io/tls/secure_client.h"
#include "common/security/identity/subject.h"

namespace http {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;
using testing::StartsWith;

class HttpServerTest : public testing::Test {
  protected:
    ~HttpServerTest() override {
        server_.reset();
        shards_->stop();
    }

    void start(const Server::Options& options = {}) {
        auto server = Server::start(
            *shards_, "127.0.0.1", 0, options, [this](const Request& request, Server::Reply reply) {
                const auto& target = request.target;
                if (target.path == "/later") {
                    held_.set_value(std::move(reply));
                    return;
                }
                if (target.path == "/who")
                    return reply({200, request.certificate != nullptr
                                           ? identity::subject_of(*request.certificate)
                                           : request.authorization});
                if (target.path == "/large") return reply({200, std::string(32 << 20, 'a')});
                if (target.path == "/item")
                    return reply({200, std::string(name(request.method)) + " " + request.body});
                if (request.method == Method::post)
                    return reply({200, request.body + " from " + request.origin + " to " +
                                           request.host + " by " + request.requested_with});
                if (target.path == "/")
                    return reply({.body = "hello\n", .headers = {{"X-A", "b"}}});
                reply({404, "there is no " + target.path + "\n"});
            });
        ASSERT_TRUE(server.ok()) << server.status();
        server_ = *std::move(server);
    }
    io::Client client() { return io::Client(server_->port()); }
    /// What comes back until the server ends the connection.
    std::string answer(const std::string& request) {
        auto client = this->client();
        client.send(request);
        return client.receive(1 << 16);
    }

    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    std::promise<Server::Reply> held_;
    std::unique_ptr<Server> server_;
};

/// The end of an answer's header, and its body.
std::string body_of(const std::string& answer) {
    const size_t end = answer.find("\r\n\r\n");
    return end == std::string::npos ? "no answer" : answer.substr(end + 4);
}

TEST_F(HttpServerTest, AnswersAndEndsTheConnectionWhereItIsAskedTo) {
    start();
    const auto found = answer("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    EXPECT_THAT(found, StartsWith("HTTP/1.1 200 OK\r\n"));
    EXPECT_THAT(found, HasSubstr("Content-Length: 6\r\n"));
    EXPECT_THAT(found, HasSubstr("X-A: b\r\n"));
    EXPECT_EQ(body_of(found), "hello\n");
    EXPECT_THAT(answer("GET /x HTTP/1.0\r\n\r\n"), HasSubstr("404 Not Found"));
}

TEST_F(HttpServerTest, KeepsAConnectionForMoreRequests) {
    start();
    // The second comes along with the first, the third in two pieces.
    auto client = this->client();
    client.send("GET / HTTP/1.1\r\n\r\nHEAD / HTTP/1.1\r\n\r\nGET /x HT");
    client.send("TP/1.1\r\nConnection: close\r\n\r\n");
    const auto all = client.receive(1 << 16);
    const size_t second = all.find("HTTP/1.1 200", 1);
    const size_t third = all.find("HTTP/1.1 404");
    ASSERT_NE(second, std::string::npos);
    ASSERT_NE(third, std::string::npos);
    EXPECT_EQ(body_of(all.substr(0, second)), "hello\n");
    const auto head = all.substr(second, third - second);
    EXPECT_THAT(head, HasSubstr("Content-Length: 6"));
    EXPECT_EQ(body_of(head), "");
}

TEST_F(HttpServerTest, RefusesWhatIsNoGet) {
    start();
    const auto post = answer("POST / HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc");
    EXPECT_THAT(post, HasSubstr("405 Method Not Allowed"));
    EXPECT_THAT(post, HasSubstr("Allow: GET, HEAD"));
    EXPECT_THAT(answer("GET / HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc"), HasSubstr(" 413 "));
    EXPECT_THAT(answer("GET no-path HTTP/1.0\r\n\r\n"), HasSubstr(" 400 "));
    EXPECT_THAT(answer(std::string("\x00\x00\x00\x20\x00\x12\x00\x03\r\n\r\n", 12)),
                HasSubstr(" 400 "))
        << "a Kafka client";
    EXPECT_THAT(answer("GET / HTTP/1.1\r\nA: " + std::string(20'000, 'a') + "\r\n\r\n"),
                HasSubstr(" 431 "));
}

TEST_F(HttpServerTest, TakesPostsBelowOnePath) {
    start({.has_route = [](Method, std::string_view path) { return path.starts_with("/pu"); },
           .most_body_bytes = 10});
    const std::string head =
        "POST /put HTTP/1.1\r\nHost: a:1\r\nOrigin: http://a:1\r\nX-Requested-With: me\r\n";
    auto client = this->client();
    client.send(head + "Content-Length: 3\r\n\r\na");
    client.send("bcPOST /put HTTP/1.1\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    const auto all = client.receive(1 << 16);
    EXPECT_THAT(all, HasSubstr("abc from http://a:1 to a:1 by me"));
    EXPECT_EQ(body_of(all.substr(all.find("HTTP/1.1", 1))), " from  to  by ");
    EXPECT_THAT(answer(head + "Content-Length: 11\r\n\r\n12345678901"), HasSubstr(" 413 "));
    EXPECT_THAT(answer(head + "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n"), HasSubstr(" 405 "));
    EXPECT_THAT(answer("POST / HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc"), HasSubstr(" 405 "));
}

TEST_F(HttpServerTest, ReadsChunkedBodiesIfToldTo) {
    start({.has_route = [](Method, std::string_view) { return true; },
           .most_body_bytes = 10,
           .accepts_chunked_bodies = true});
    const std::string head =
        "PUT /item HTTP/1.1\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
    EXPECT_EQ(body_of(answer(head + "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n")), "PUT abc");
    EXPECT_THAT(answer(head + "b\r\n12345678901\r\n0\r\n\r\n"), HasSubstr(" 413 "));
    EXPECT_THAT(answer(head + "1;" + std::string(20'000, 'a')), HasSubstr(" 431 "));
}

TEST_F(HttpServerTest, LimitsLargeBodiesOfAllConnectionsTogether) {
    start({.has_route = [](Method, std::string_view) { return true; },
           .max_total_body_bytes = 150'000,
           .format_rejection =
               [](Response plain) {
                   return Response{plain.status, "formatted"};
               }});
    const std::string head = "PUT /item HTTP/1.1\r\nConnection: close\r\nExpect: 100-continue\r\n";
    const std::string large = head + "Content-Length: 100000\r\n\r\n";
    const std::string go_on = "HTTP/1.1 100 Continue\r\n\r\n";
    auto first = client();
    first.send(large);
    ASSERT_EQ(first.receive(go_on.size()), go_on);
    const auto rejected = answer(large);
    EXPECT_THAT(rejected, HasSubstr(" 503 "));
    EXPECT_EQ(body_of(rejected), "formatted");
    EXPECT_EQ(body_of(answer(head + "Content-Length: 1\r\n\r\na")), "PUT a");
    first.send(std::string(100'000, 'a'));
    EXPECT_THAT(first.receive(1 << 20), StartsWith("HTTP/1.1 200"));
}

TEST_F(HttpServerTest, LimitsLargeResponsesThatClientsHaveYetToRead) {
    start({.max_total_response_bytes = 40 << 20});
    const std::string large = "GET /large HTTP/1.1\r\n\r\n", ok = "HTTP/1.1 200";
    auto first = client();
    first.send(large);
    ASSERT_EQ(first.receive(ok.size()), ok);
    EXPECT_THAT(answer("GET /large HTTP/1.0\r\n\r\n"), HasSubstr(" 503 "));
    EXPECT_EQ(body_of(answer("GET / HTTP/1.0\r\n\r\n")), "hello\n");

    first.send("GET /large HTTP/1.0\r\n\r\n");
    EXPECT_GT(first.receive(80 << 20).size(), 64 << 20) << "a response that was read is released";
}

TEST_F(HttpServerTest, AcceptsPutAndDeleteOnlyWhereARouteHasThem) {
    start({.has_route = [](Method method, std::string_view path) {
        return method != Method::post && path == "/item";
    }});
    const std::string rest = " HTTP/1.0\r\nContent-Length: 3\r\n\r\nabc";
    EXPECT_EQ(body_of(answer("PUT /item?a=b" + rest)), "PUT abc");
    EXPECT_EQ(body_of(answer("DELETE /item" + rest)), "DELETE abc");
    EXPECT_EQ(body_of(answer("DELETE /item HTTP/1.0\r\n\r\n")), "DELETE ");
    for (const char* line : {"POST /item", "PATCH /item", "PUT /other", "DELETE /other"})
        EXPECT_THAT(answer(line + rest), HasSubstr(" 405 ")) << line;
}

TEST_F(HttpServerTest, AnswersLaterToo) {
    start();
    auto client = this->client();
    client.send("GET /later HTTP/1.1\r\nConnection: close\r\n\r\n");
    auto reply = held_.get_future().get();
    shards_->at(0).post([&] { std::exchange(reply, nullptr)({503, "now\n"}); });
    EXPECT_EQ(body_of(client.receive(1 << 16)), "now\n");
}

TEST_F(HttpServerTest, ClosesWhoeverIsTooSlow) {
    start({.idle_limit = milliseconds(50)});
    EXPECT_EQ(answer("GET / HTTP/1.1\r\n"), "") << "which is not the end of a header";
}

TEST_F(HttpServerTest, HasRoomForOneMore) {
    start({.most_connections = 2});
    auto first = client(), second = client();
    for (auto* one : {&first, &second}) {
        one->send("GET / HTTP/1.1\r\n\r\n");
        EXPECT_THAT(one->receive(12), StartsWith("HTTP/1.1 200"));
    }
    EXPECT_THAT(answer("GET / HTTP/1.1\r\nConnection: close\r\n\r\n"), HasSubstr("hello"));
    // One of the two had to go.
    const auto over = [](io::Client& one) {
        one.send("GET / HTTP/1.1\r\nConnection: close\r\n\r\n");
        return one.receive(1 << 16).find("200") == std::string::npos;
    };
    EXPECT_NE(over(first), over(second));
}

TEST_F(HttpServerTest, BusyConnectionsOfOneAddressMakeRoomForAnother) {
    start({.most_connections = 2});
    std::vector<io::Client> busy(2);
    std::vector<Server::Reply> replies;
    for (auto& one : busy) {
        sockaddr_in from{};
        from.sin_family = AF_INET;
        from.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
        ASSERT_EQ(::bind(one.descriptor(), reinterpret_cast<sockaddr*>(&from), sizeof from), 0);
        one.connect(server_->port());
        auto held = io::run_on(shards_->at(0), [this] {
            held_ = std::promise<Server::Reply>();
            return held_.get_future();
        });
        one.send("GET /later HTTP/1.1\r\n\r\n");
        replies.push_back(held.get());
    }
    EXPECT_THAT(answer("GET / HTTP/1.1\r\nConnection: close\r\n\r\n"), HasSubstr("hello"));
    io::run_on(shards_->at(0), [&replies] { replies.clear(); });
}

TEST_F(HttpServerTest, SilentHandshakesMakeRoomForAProbe) {
    const io::tls::Party node("node");
    io::tls::Config config;
    config.identity = &node.identity;
    start({.tls = [context = make_context(config)] { return context; },
           .handshake_limit = std::chrono::hours(1),
           .most_handshakes = 2});
    auto oldest = client(), second = client();
    io::tls::SecureClient probe(server_->port(), *make_context(client_config_for(node)));
    probe.send("GET / HTTP/1.0\r\n\r\n");
    EXPECT_EQ(body_of(probe.receive(1 << 16)), "hello\n");
    EXPECT_EQ(oldest.receive(1), "");
}

TEST_F(HttpServerTest, TellsWhoAsks) {
    start();
    EXPECT_EQ(body_of(answer("GET /who HTTP/1.0\r\nAuthorization: Basic YTpi\r\n\r\n")),
              "Basic YTpi");
}

TEST_F(HttpServerTest, SpeaksTls) {
    const io::tls::Party node("node"), ann("ann");
    io::tls::Config config;
    config.identity = &node.identity;
    config.trusted.push_back(ann.certificate());
    config.client_auth = io::tls::ClientAuth::requested;
    const auto tls = [context = make_context(config)] { return context; };
    start({.tls = tls});

    const auto who = [&](const identity::Identity* shown) {
        auto of_client = client_config_for(node);
        of_client.identity = shown;
        io::tls::SecureClient client(server_->port(), *make_context(of_client));
        client.send("GET /who HTTP/1.0\r\n\r\n");
        return body_of(client.receive(1 << 16));
    };
    EXPECT_EQ(who(&ann.identity), "CN=ann");
    EXPECT_EQ(who(nullptr), "");
    EXPECT_THAT(answer("GET / HTTP/1.0\r\n\r\n"), testing::Not(HasSubstr("hello")));
    start({.tls = tls, .handshake_limit = milliseconds(50)});
    EXPECT_EQ(answer(""), "") << "who says nothing has to go";
}

}  // namespace
}  // namespace http
