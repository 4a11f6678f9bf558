#include "common/kafka_client/login.h"

#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "common/kafka_client/client_fixture.h"
#include "common/kafka_client/token_source.h"
#include "common/security/identity/bearer.h"
#include "common/security/identity/plain.h"

namespace kafka_client {
namespace {

/// Against a broker that knows the user "ann" with the password "right", and tokens "good-N".
class LoginTest : public ClientTest {
  protected:
    LoginTest() {
        add_broker([this](const kafka::Request& request) { return handle(request); });
        settings_.access = {.protocol = config::Protocol::sasl_plaintext, .user = "ann"};
    }
    ~LoginTest() override {
        cluster_.reset();
        brokers_.clear();
    }

    base::Status log_in(const std::string& mechanism, const std::string& secret) {
        cluster_.reset();
        settings_.access.mechanism = mechanism;
        settings_.access.secret = secret;
        return list_groups().status();
    }

    std::vector<std::string> events() {
        const std::scoped_lock lock(mutex_);
        return events_;
    }

    std::atomic<int64_t> session_lifetime_ms_ = 0;
    std::atomic<bool> forges_signature_ = false;

  private:
    kafka::Encoded handle(const kafka::Request& request) {
        const std::scoped_lock lock(mutex_);
        if (request.api->key == kafka::ApiKey::sasl_handshake) return handshake(request);
        if (request.api->key != kafka::ApiKey::sasl_authenticate) {
            events_.emplace_back("call");
            return no_groups(request);
        }
        const auto message = body_of<kafka::SaslAuthenticateRequest>(request).auth_bytes;
        const auto challenge = authenticate(std::string(base::as_text(message)));
        kafka::SaslAuthenticateResponse response{.session_lifetime_ms = session_lifetime_ms_};
        if (challenge.ok()) {
            const base::View bytes = base::as_bytes(*challenge);
            response.auth_bytes.assign(bytes.begin(), bytes.end());
        } else {
            response.error_code = kafka::ErrorCode::sasl_authentication_failed;
            response.error_message = "bad\ncredentials";
        }
        return FakeBroker::respond(request, response);
    }

    kafka::Encoded handshake(const kafka::Request& request) {
        mechanism_ = body_of<kafka::SaslHandshakeRequest>(request).mechanism;
        if (mechanism_ == "SCRAM-SHA-256")
            return FakeBroker::respond(
                request, kafka::SaslHandshakeResponse{kafka::ErrorCode::unsupported_sasl_mechanism,
                                                      {"PLAIN", "SCRAM-SHA-512"}});
        constexpr auto hash = identity::Hash::sha512;
        scram_.emplace(hash, "a-nonce-of-the-server", "secret", [](const identity::ScramName&) {
            return identity::to_credential(hash, "right", "salt", identity::kMinIterations);
        });
        return FakeBroker::respond(request, kafka::SaslHandshakeResponse{});
    }

    base::Result<std::string> authenticate(const std::string& message) {
        if (mechanism_ == "PLAIN") {
            if (identity::parse_plain(message).value().password == "right") return "";
            return base::invalid("");
        }
        if (mechanism_ == "OAUTHBEARER") {
            ASSIGN_OR_RETURN(auto login, identity::parse_bearer(message));
            events_.push_back(login.token + login.extensions["pool"]);
            return login.token.starts_with("good-") ? "" : R"({"status":"invalid_token"})";
        }
        auto challenge = scram_->respond(message);
        if (forges_signature_ && scram_->done()) return "v=AAAA";
        return challenge;
    }

    std::mutex mutex_;
    std::vector<std::string> events_;
    std::string mechanism_;
    std::optional<identity::ScramServer> scram_;
};

TEST_F(LoginTest, AcceptedCredentialsLetCallsThrough) {
    EXPECT_EQ(log_in("PLAIN", "right"), base::ok());
    EXPECT_EQ(log_in("SCRAM-SHA-512", "right"), base::ok());
    settings_.access.extensions = {{"pool", "/7"}};
    EXPECT_EQ(log_in("OAUTHBEARER", "good-1"), base::ok());
    EXPECT_THAT(events(), testing::ElementsAre("call", "call", "good-1/7", "call"));
}

TEST_F(LoginTest, RejectedCredentialsFailTheCallWithoutShowingTheSecret) {
    for (const char* mechanism : {"PLAIN", "SCRAM-SHA-512", "OAUTHBEARER"}) {
        const base::Status status = log_in(mechanism, "wrong");
        EXPECT_THAT(status, FailsWith(Code::kUnauthenticated, "bad credentials\nCheck"));
        EXPECT_THAT(base::message(status), testing::Not(testing::HasSubstr("wrong")));
    }
    EXPECT_THAT(events(), testing::Not(testing::Contains("call")));
}

TEST_F(LoginTest, AnUnsupportedMechanismListsTheOthers) {
    EXPECT_THAT(log_in("SCRAM-SHA-256", "right"),
                FailsWith(Code::kUnauthenticated, "it takes PLAIN, SCRAM-SHA-512"));
}

TEST_F(LoginTest, ABrokerMustProveThatItKnowsTheUser) {
    forges_signature_ = true;
    EXPECT_THAT(log_in("SCRAM-SHA-512", "right"), FailsWith(Code::kUnauthenticated, "not prove"));
}

TEST_F(LoginTest, RenewsTheSessionWithANewTokenOnTheSameConnection) {
    session_lifetime_ms_ = 1;
    settings_.access.tokens = std::make_shared<TokenSource>(
        [issued = 0](const std::atomic<bool>&) mutable -> base::Result<IssuedToken> {
            return IssuedToken{"good-" + std::to_string(++issued), 1};
        });
    ASSERT_EQ(log_in("OAUTHBEARER", ""), base::ok());
    run_for(2001);
    EXPECT_TRUE(list_groups().ok());
    EXPECT_THAT(events(), testing::ElementsAre("good-1", "call", "good-2", "call"));
    EXPECT_EQ(brokers_[0]->accepted(), 1);
}

TEST_F(LoginTest, AnIssuersErrorFailsTheCall) {
    settings_.access.tokens = std::make_shared<TokenSource>(
        [](const std::atomic<bool>&) { return base::unavailable("the issuer is down"); });
    EXPECT_THAT(log_in("OAUTHBEARER", ""), FailsWith(Code::kUnavailable, "the issuer is down"));
}

}  // namespace
}  // namespace kafka_client
