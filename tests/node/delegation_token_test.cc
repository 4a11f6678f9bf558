// A client creates a delegation token, and others log in with it until it expires.
#include "absl/strings/escaping.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "common/security/identity/scram.h"
#include "tests/node/node_fixture.h"

namespace tests {
namespace {

using kafka::ErrorCode;
using Token = kafka::CreateDelegationTokenResponse;

class DelegationTokenTest : public NodeTest {
  protected:
    DelegationTokenTest() {
        stop();
        settings_.listeners.front().protocol = config::Protocol::sasl_plaintext;
        auto& configs = settings_.static_configs;
        configs["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512";
        configs["listener.name.plaintext.plain.sasl.jaas.config"] =
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"secret\";";
        configs["delegation.token.secret.key"] = "a secret";
        start();
    }

    static kafka::SaslAuthenticateResponse authenticate(Peer& peer, const std::string& text) {
        const auto bytes = base::as_bytes(text);
        kafka::SaslAuthenticateRequest request;
        request.auth_bytes.assign(bytes.begin(), bytes.end());
        return peer.call<kafka::SaslAuthenticateResponse>(request, 2);
    }
    static void begin(Peer& peer, const std::string& mechanism) {
        kafka::SaslHandshakeRequest request;
        request.mechanism = mechanism;
        EXPECT_EQ(peer.call<kafka::SaslHandshakeResponse>(request, 1).error_code, ErrorCode::none);
    }
    Peer as_ann() {
        using namespace std::string_literals;
        Peer peer = connect();
        begin(peer, "PLAIN");
        EXPECT_EQ(authenticate(peer, "\0ann\0secret"s).error_code, ErrorCode::none);
        return peer;
    }
    static kafka::SaslAuthenticateResponse log_in(Peer& peer, const Token& token,
                                                  const std::string& mechanism = "SCRAM-SHA-256") {
        begin(peer, mechanism);
        const std::string hmac(base::as_text(token.hmac));
        identity::ScramClient client(*identity::scram_hash(mechanism), {token.token_id, true},
                                     absl::Base64Escape(hmac), "a-nonce");
        const auto first = authenticate(peer, client.first());
        const auto proof = client.prove(base::as_text(first.auth_bytes));
        EXPECT_TRUE(proof.ok()) << proof.status();
        auto last = authenticate(peer, *proof);
        EXPECT_EQ(client.check(base::as_text(last.auth_bytes)).ok(),
                  last.error_code == ErrorCode::none);
        return last;
    }
    static Token create(Peer& peer, int64_t lifetime_ms = 0) {
        kafka::CreateDelegationTokenRequest request;
        request.max_lifetime_ms = lifetime_ms;
        return peer.call<Token>(request, 3);
    }
};

TEST_F(DelegationTokenTest, LogsInAsItsOwnerButCannotCreateTokens) {
    auto ann = as_ann();
    const auto token = create(ann, 60'000);
    ASSERT_EQ(token.error_code, ErrorCode::none);
    EXPECT_EQ(token.principal_name, "ann");
    for (const char* mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512", "SCRAM-SHA-256"}) {
        auto holder = connect();
        const auto response = log_in(holder, token, mechanism);
        ASSERT_EQ(response.error_code, ErrorCode::none) << mechanism;
        EXPECT_GT(response.session_lifetime_ms, 0);
        EXPECT_LE(response.session_lifetime_ms, 60'000) << "the token's";
        EXPECT_EQ(create(holder).error_code, ErrorCode::delegation_token_request_not_allowed);
    }
    auto changed = token;
    changed.hmac.front() ^= std::byte{1};
    auto guessing = connect();
    EXPECT_EQ(log_in(guessing, changed).error_code, ErrorCode::sasl_authentication_failed);
    EXPECT_TRUE(guessing.closed());
}

TEST_F(DelegationTokenTest, SurvivesARestartButNotExpiry) {
    const auto token = [this] {
        auto ann = as_ann();
        return create(ann);
    }();
    stop();
    start();
    auto holder = connect();
    ASSERT_EQ(log_in(holder, token).error_code, ErrorCode::none);
    auto ann = as_ann();
    EXPECT_GT(ann.call<kafka::RenewDelegationTokenResponse>(
                     kafka::RenewDelegationTokenRequest{token.hmac, 60'000}, 2)
                  .expiry_timestamp_ms,
              token.issue_timestamp_ms);
    const auto expired = ann.call<kafka::ExpireDelegationTokenResponse>(
        kafka::ExpireDelegationTokenRequest{token.hmac, -1}, 2);
    EXPECT_EQ(expired.error_code, ErrorCode::none);
    EXPECT_TRUE(holder.closed()) << "with its token";
    auto late = connect();
    EXPECT_EQ(log_in(late, token).error_code, ErrorCode::sasl_authentication_failed);
}

}  // namespace
}  // namespace tests
