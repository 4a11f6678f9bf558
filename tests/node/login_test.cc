// The requests that a SASL listener accepts before and after authentication.
#include <span>
#include <thread>

#include "common/base/endian.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "tests/node/node_fixture.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class LoginTest : public NodeTest {
  protected:
    /// Each test restarts the node, with these settings plus its own.
    LoginTest() {
        stop();
        settings_.listeners.front().protocol = config::Protocol::sasl_plaintext;
        settings_.static_configs["sasl.enabled.mechanisms"] = "PLAIN";
        settings_.static_configs["listener.name.plaintext.plain.sasl.jaas.config"] =
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"secret\";";
    }

    static kafka::SaslHandshakeResponse handshake(Peer& peer, kafka::Version version,
                                                  const std::string& mechanism = "PLAIN") {
        kafka::SaslHandshakeRequest request;
        request.mechanism = mechanism;
        return peer.call<kafka::SaslHandshakeResponse>(request, version);
    }
    static std::string token(const std::string& password) {
        using namespace std::string_literals;
        return "\0ann\0"s + password;
    }
    static kafka::SaslAuthenticateResponse log_in(Peer& peer, const std::string& password) {
        EXPECT_EQ(handshake(peer, 1).error_code, ErrorCode::none);
        kafka::SaslAuthenticateRequest request;
        const auto text = token(password);
        const auto bytes = base::as_bytes(text);
        request.auth_bytes.assign(bytes.begin(), bytes.end());
        return peer.call<kafka::SaslAuthenticateResponse>(request, 2);
    }
    static size_t brokers(Peer& peer) {
        return peer.call<kafka::MetadataResponse>(kafka::MetadataRequest{}, 12).brokers.size();
    }
    /// Writes a token without a request header, as clients do after SaslHandshake version 0.
    static void write_raw_token(Peer& peer, const std::string& text) {
        base::Bytes frame(4);
        base::store_be(frame.data(), static_cast<int32_t>(text.size()));
        const auto bytes = base::as_bytes(text);
        frame.insert(frame.end(), bytes.begin(), bytes.end());
        peer.write(frame);
    }
};

TEST_F(LoginTest, ServesAnAuthenticatedClient) {
    start();
    auto peer = connect();
    EXPECT_EQ(peer.call<kafka::ApiVersionsResponse>(kafka::ApiVersionsRequest{}, 0).error_code,
              ErrorCode::none);
    const auto response = log_in(peer, "secret");
    EXPECT_EQ(response.error_code, ErrorCode::none);
    EXPECT_EQ(response.session_lifetime_ms, 0);
    EXPECT_EQ(brokers(peer), 1u);
}

TEST_F(LoginTest, ANewerClientMayRetryApiVersions) {
    start();
    auto peer = connect();
    constexpr unsigned char versions_in_99[] = {0, 0, 0, 11, 0, 18, 0, 99, 0, 0, 0, 7, 255, 255, 0};
    peer.write(std::as_bytes(std::span(versions_in_99)));
    EXPECT_EQ(peer.receive<kafka::ApiVersionsResponse>(7, 0).error_code,
              ErrorCode::unsupported_version);
    kafka::ApiVersionsRequest again;
    again.client_software_name = "newer-client";
    again.client_software_version = "1";
    EXPECT_EQ(peer.call<kafka::ApiVersionsResponse>(again, 4).error_code, ErrorCode::none);
    EXPECT_EQ(log_in(peer, "secret").error_code, ErrorCode::none);
}

TEST_F(LoginTest, EndsTheConnectionAfterAWrongPassword) {
    start();
    auto peer = connect();
    const auto response = log_in(peer, "guessed");
    EXPECT_EQ(response.error_code, ErrorCode::sasl_authentication_failed);
    EXPECT_TRUE(peer.closed());
}

TEST_F(LoginTest, RejectsOtherRequestsBeforeLogin) {
    start();
    auto curious = connect();
    curious.send(kafka::MetadataRequest{}, 12);
    EXPECT_TRUE(curious.closed());

    auto repeating = connect();
    repeating.call<kafka::ApiVersionsResponse>(kafka::ApiVersionsRequest{}, 0);
    repeating.send(kafka::ApiVersionsRequest{}, 0);
    EXPECT_TRUE(repeating.closed());

    auto large = connect();
    base::Bytes length(4);
    base::store_be(length.data(), int32_t{100'000});
    large.write(length);
    EXPECT_TRUE(large.closed());
}

TEST_F(LoginTest, DisconnectsAClientThatDoesNotLogInInTime) {
    settings_.frame_limit = std::chrono::milliseconds(100);
    start();
    auto silent = connect();
    EXPECT_TRUE(silent.closed());
}

TEST_F(LoginTest, ListsItsMechanismsAfterAnUnsupportedOne) {
    start();
    auto peer = connect();
    const auto response = handshake(peer, 1, "GSSAPI");
    EXPECT_EQ(response.error_code, ErrorCode::unsupported_sasl_mechanism);
    EXPECT_EQ(response.mechanisms, std::vector<std::string>{"PLAIN"});
    EXPECT_TRUE(peer.closed());
}

TEST_F(LoginTest, AcceptsRawTokensFromOldClients) {
    start();
    auto peer = connect();
    EXPECT_EQ(handshake(peer, 0).error_code, ErrorCode::none);
    write_raw_token(peer, token("secret"));
    EXPECT_TRUE(peer.read_frame().empty());
    EXPECT_EQ(brokers(peer), 1u);

    auto wrong = connect();
    handshake(wrong, 0);
    write_raw_token(wrong, token("guessed"));
    EXPECT_TRUE(wrong.closed());
}

TEST_F(LoginTest, ASessionEndsUnlessTheClientLogsInAgain) {
    settings_.static_configs["connections.max.reauth.ms"] = "1500";
    start();
    auto stays = connect();
    auto leaves = connect();
    EXPECT_EQ(log_in(leaves, "secret").session_lifetime_ms, 1500);
    log_in(stays, "secret");
    std::this_thread::sleep_for(std::chrono::milliseconds(1600));
    EXPECT_EQ(log_in(stays, "secret").error_code, ErrorCode::none);
    EXPECT_EQ(brokers(stays), 1u);
    leaves.send(kafka::MetadataRequest{}, 12);
    EXPECT_TRUE(leaves.closed());
}

TEST_F(LoginTest, ApiVersionsIsRejectedBetweenTheHandshakeAndTheToken) {
    start();
    auto peer = connect();
    EXPECT_EQ(handshake(peer, 1).error_code, ErrorCode::none);
    EXPECT_EQ(peer.call<kafka::ApiVersionsResponse>(kafka::ApiVersionsRequest{}, 0).error_code,
              ErrorCode::illegal_sasl_state);
}

TEST_F(LoginTest, AListenerWithoutSaslRejectsTheHandshake) {
    settings_.listeners.front().protocol = config::Protocol::plaintext;
    start();
    auto peer = connect();
    EXPECT_EQ(handshake(peer, 1).error_code, ErrorCode::illegal_sasl_state);
    EXPECT_EQ(brokers(peer), 1u);
}

}  // namespace
}  // namespace tests
