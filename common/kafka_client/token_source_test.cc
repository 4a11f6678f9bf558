#include "common/kafka_client/token_source.h"

#include "absl/strings/escaping.h"
#include "common/io/http/server.h"
#include "common/io/silent_port.h"
#include "common/io/tls/fixture.h"
#include "common/kafka_client/client_fixture.h"

namespace kafka_client {
namespace {

base::Result<std::string> token_at(TokenSource& source, base::InstantMs now) {
    for (;; std::this_thread::yield())
        if (auto token = source.poll(now)) return *std::move(token);
}

TEST(TokenSource, RenewsEarlyAndKeepsAValidTokenWhileTheIssuerIsDown) {
    std::atomic<int> requests = 0;
    std::atomic<bool> is_down = false;
    TokenSource source([&](const std::atomic<bool>&) -> base::Result<IssuedToken> {
        ++requests;
        if (is_down) return base::unavailable("down");
        return IssuedToken{std::to_string(requests), 100'000};
    });
    EXPECT_EQ(token_at(source, 0).value(), "1");
    EXPECT_EQ(token_at(source, 74'999).value(), "1");
    EXPECT_EQ(token_at(source, 75'000).value(), "2");
    is_down = true;
    EXPECT_EQ(token_at(source, 174'000).value(), "2");
    EXPECT_EQ(token_at(source, 175'000).status(), base::unavailable("down"));
    EXPECT_EQ(requests, 3) << "a failed request is not repeated at once";
    is_down = false;
    EXPECT_EQ(token_at(source, 176'000).value(), "4");
    source.renew_soon();
    EXPECT_EQ(token_at(source, 177'999).value(), "4");
    EXPECT_EQ(token_at(source, 178'000).value(), "5");
}

TEST(TokenSource, CancelsItsRequestWhenDestroyed) {
    io::SilentPort issuer;
    issuer.start_listening();
    base::Status status;
    auto source = std::make_unique<TokenSource>([&](const std::atomic<bool>& cancelled) {
        auto token = request_token({.url = "http://" + issuer.text()}, cancelled);
        status = token.status();
        return token;
    });
    EXPECT_FALSE(source->poll(0).has_value());
    const io::Descriptor connection = issuer.accept();
    source.reset();
    EXPECT_THAT(status, FailsWith(absl::StatusCode::kUnavailable, "aborted"));
}

/// Against an issuer on HTTPS, which accepts only the right request.
class TokenRequestTest : public testing::Test {
  protected:
    base::Result<std::string> request(const http::Response& response, bool trusts_issuer = true) {
        const auto shards = io::Shards::start(1, 0);
        const http::Server::Options options{
            .has_route = [](http::Method, std::string_view) { return true; },
            .tls = [this] { return io::tls::server_context(issuer_); }};
        const auto server = http::Server::start(
            *shards, "127.0.0.1", 0, options, [&](const http::Request& request, auto reply) {
                EXPECT_EQ(request.authorization, "Basic " + absl::Base64Escape("link:s3cret"));
                EXPECT_EQ(request.body, "grant_type=client_credentials&scope=read%20all");
                reply(response);
            });
        ClientProperties properties{
            {"bootstrap.servers", "source"},
            {"security.protocol", "SASL_PLAINTEXT"},
            {"sasl.mechanism", "OAUTHBEARER"},
            {"sasl.oauthbearer.token.endpoint.url",
             "https://127.0.0.1:" + std::to_string(server.value()->port()) + "/token"},
            {"sasl.jaas.config",
             R"(OAuthBearerLoginModule required clientId="link" clientSecret="s3cret" scope="read all";)"}};
        if (trusts_issuer) properties["https.ca.pem"] = identity::to_pem(issuer_.identity.chain);
        return token_at(*parse_settings(properties, io::wall_clock()).value().access.tokens, 0);
    }

    const io::tls::Party issuer_{"issuer", "IP:127.0.0.1"};
};

TEST_F(TokenRequestTest, ExchangesClientCredentialsForAToken) {
    EXPECT_EQ(request({.body = R"({"access_token": "abc", "expires_in": "300"})"}).value(), "abc");
}

TEST_F(TokenRequestTest, ErrorsDoNotQuoteTheResponse) {
    using enum absl::StatusCode;
    EXPECT_THAT(request({.status = 401, .body = R"({"error": "invalid_client"})"}).status(),
                FailsWith(kUnauthenticated, "HTTP 401: invalid_client"));
    EXPECT_EQ(request({.body = "private"}).status(),
              base::unavailable("the response of the token endpoint has no access_token"));
    EXPECT_EQ(request({.status = 302, .body = "private", .headers = {{"Location", "/"}}}).status(),
              base::unavailable("the token endpoint responded with HTTP 302"));
}

TEST_F(TokenRequestTest, VerifiesTheIssuersCertificate) {
    EXPECT_THAT(request({}, /*trusts_issuer=*/false).status(),
                FailsWith(absl::StatusCode::kUnavailable, "https.ca.location"));
}

}  // namespace
}  // namespace kafka_client
