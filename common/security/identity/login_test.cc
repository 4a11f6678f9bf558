#include "common/security/identity/login.h"

#include <gmock/gmock.h>

#include "common/security/identity/plain.h"

namespace identity {
namespace {

using testing::HasSubstr;
using Handshake = Login::Handshake;

constexpr base::TimestampMs kWall = 1'800'000'000'000;

/// A server that accepts any token as `name`'s, without checking a signature.
BearerServer bearer_of(const std::string& name, base::TimestampMs expires) {
    return BearerServer([=](std::string_view) -> base::Result<Token> {
        return Token{.principal = name, .expires = expires, .scopes = {}, .groups = {"ops"}};
    });
}

class LoginTest : public testing::Test {
  protected:
    LoginTest() {
        rules_.mechanisms["PLAIN"] = [this] { return plain(users_); };
        rules_.mechanisms["SCRAM-SHA-256"] = [this] {
            return scram(ScramServer(Hash::sha256, "server-nonce", "cluster",
                                     [this](const ScramName&) { return anna_; }),
                         [this](const std::string&) { return token_; });
        };
        rules_.mechanisms["OAUTHBEARER"] = [this] { return bearer(bearer_of("anna", expires_)); };
    }

    base::Result<Login::Response> respond(const std::string& token) {
        return login_.respond(token, now_, kWall + now_);
    }
    base::Result<Login::Response> plain_as(const std::string& user, const std::string& password) {
        EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::accepted);
        return respond(to_message(PlainLogin{user, password}));
    }
    base::Result<Login::Response> bearer_again() {
        EXPECT_EQ(login_.begin("OAUTHBEARER", now_), Handshake::accepted);
        return respond(to_message(BearerLogin{.authzid = "", .token = "a.b.c", .extensions = {}}));
    }

    JaasLogin users_ = *parse_jaas(
        "PlainLoginModule required user_anna=\"secret\" "
        "user_bob=\"other\";");
    ScramCredential anna_ = to_credential(Hash::sha256, "secret", "salt", kMinIterations);
    base::TimestampMs expires_ = kWall + 60'000;
    std::optional<AuthenticatedUser> token_;  // anna's delegation token
    LoginRules rules_;
    Login login_{rules_};
    base::InstantMs now_ = 0;
};

TEST_F(LoginTest, NothingIsServedBeforeAUserHasLoggedIn) {
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_FALSE(respond("early").ok());
    EXPECT_EQ(login_.begin("GSSAPI", now_), Handshake::unknown_mechanism);
    EXPECT_FALSE(login_.in_progress());
    const auto reply = plain_as("anna", "secret");
    ASSERT_TRUE(reply.ok()) << reply.status();
    EXPECT_EQ(reply->token, "");
    EXPECT_EQ(reply->lifetime_ms, 0);
    EXPECT_TRUE(login_.is_authenticated(now_));
    EXPECT_EQ(login_.user()->name, "anna");
}

TEST_F(LoginTest, AWrongPasswordDoesNotRevealTheUser) {
    const auto wrong = plain_as("anna", "guess");
    Login other(rules_);
    EXPECT_EQ(other.begin("PLAIN", now_), Handshake::accepted);
    const auto unknown = other.respond(to_message(PlainLogin{"nobody", "guess"}), now_, kWall);
    EXPECT_FALSE(wrong.ok());
    EXPECT_EQ(wrong.status(), unknown.status());
    EXPECT_FALSE(login_.is_authenticated(now_));
}

TEST_F(LoginTest, PlainDefersToTheClustersUsersOnlyWhereItMay) {
    const std::string carl = to_message(PlainLogin{"carl", "his own"});
    Login other(rules_);
    ASSERT_EQ(other.begin("PLAIN", now_), Handshake::accepted);
    EXPECT_FALSE(other.deferred(carl));

    rules_.mechanisms["PLAIN"] = [this] { return plain(users_, true); };
    EXPECT_FALSE(login_.deferred(carl)) << "before a handshake";
    ASSERT_EQ(login_.begin("PLAIN", now_), Handshake::accepted);
    EXPECT_FALSE(login_.deferred(to_message(PlainLogin{"anna", "secret"})));
    EXPECT_TRUE(login_.deferred(to_message(PlainLogin{"anna", "guess"})))
        << "a quick refusal would show that the JAAS text has her";
    EXPECT_FALSE(login_.deferred("malformed"));
    EXPECT_FALSE(login_.deferred(to_message(PlainLogin{"carl", std::string(5000, 'x')})));
    EXPECT_EQ(login_.deferred(carl).value_or(PlainLogin{}).password, "his own");
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_TRUE(login_.accept({.name = "carl", .cluster_user = true}, now_, kWall).ok());
    EXPECT_TRUE(login_.is_authenticated(now_));
}

TEST_F(LoginTest, ScramTakesTwoMessages) {
    EXPECT_EQ(login_.begin("SCRAM-SHA-256", now_), Handshake::accepted);
    ScramClient client(Hash::sha256, {"anna"}, "secret", "client-nonce");
    const auto first = respond(client.first());
    ASSERT_TRUE(first.ok()) << first.status();
    EXPECT_TRUE(login_.in_progress());
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state);
    const auto last = respond(*client.prove(first->token));
    ASSERT_TRUE(last.ok()) << last.status();
    EXPECT_TRUE(client.check(last->token).ok());
    EXPECT_TRUE(login_.is_authenticated(now_));
    EXPECT_EQ(login_.user()->token, "");
}

TEST_F(LoginTest, ADelegationTokenProvesItsOwnerUntilItExpires) {
    const auto log_in = [this] {
        EXPECT_EQ(login_.begin("SCRAM-SHA-256", now_), Handshake::accepted);
        ScramClient client(Hash::sha256, {"some-id", true}, "secret", "client-nonce");
        return respond(*client.prove(respond(client.first())->token));
    };
    token_ = AuthenticatedUser{.name = "anna", .until = kWall + 5'000, .token = "some-id"};
    EXPECT_EQ(log_in()->lifetime_ms, 5'000);
    EXPECT_EQ(login_.user()->name, "anna");
    EXPECT_EQ(login_.user()->token, "some-id");
    now_ = 5'000;
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_THAT(base::message(log_in().status()), HasSubstr("expired"));

    Login other(rules_);
    token_.reset();
    EXPECT_EQ(other.begin("SCRAM-SHA-256", now_), Handshake::accepted);
    ScramClient client(Hash::sha256, {"some-id", true}, "secret", "client-nonce");
    const auto first = other.respond(client.first(), now_, kWall);
    EXPECT_FALSE(other.respond(*client.prove(first->token), now_, kWall).ok())
        << "it was deleted meanwhile";
    EXPECT_FALSE(other.is_authenticated(now_));
}

TEST_F(LoginTest, AnUnlimitedSessionCannotReauthenticate) {
    ASSERT_TRUE(plain_as("anna", "secret").ok());
    now_ = 1'000'000;
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state);
    EXPECT_TRUE(login_.is_authenticated(now_));
}

TEST_F(LoginTest, ASessionEndsUnlessTheClientLogsInAgain) {
    rules_.max_session_ms["PLAIN"] = 10'000;
    EXPECT_EQ(plain_as("anna", "secret")->lifetime_ms, 10'000);
    now_ = 999;
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state) << "too soon";
    now_ = 9'000;
    EXPECT_EQ(plain_as("anna", "secret")->lifetime_ms, 10'000);
    now_ = 18'999;
    EXPECT_TRUE(login_.is_authenticated(now_));
    now_ = 19'000;
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_TRUE(plain_as("anna", "secret").ok()) << "late, but still possible";
    EXPECT_TRUE(login_.is_authenticated(now_));
}

TEST_F(LoginTest, AConnectionKeepsItsUserAndItsMechanism) {
    rules_.max_session_ms["PLAIN"] = 10'000;
    ASSERT_TRUE(plain_as("anna", "secret").ok());
    now_ = 5'000;
    EXPECT_THAT(base::message(plain_as("bob", "other").status()), HasSubstr("can't change"));
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_EQ(login_.user()->name, "anna");

    Login other(rules_);
    EXPECT_EQ(other.begin("PLAIN", 0), Handshake::accepted);
    ASSERT_TRUE(other.respond(to_message(PlainLogin{"anna", "secret"}), 0, kWall).ok());
    EXPECT_EQ(other.begin("OAUTHBEARER", now_), Handshake::accepted);
    const std::string token =
        to_message(BearerLogin{.authzid = "", .token = "a.b.c", .extensions = {}});
    EXPECT_THAT(base::message(other.respond(token, now_, kWall).status()),
                HasSubstr("can't change"));
}

TEST_F(LoginTest, ASessionEndsWithItsTokenAtTheLatest) {
    rules_.max_session_ms["PLAIN"] = 1'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 60'000);
    EXPECT_THAT(login_.user()->groups, testing::ElementsAre("ops"));
    rules_.max_session_ms["OAUTHBEARER"] = 10'000;
    now_ = 30'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 10'000);
    now_ = 55'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 5'000);
    now_ = 60'000;
    EXPECT_FALSE(login_.is_authenticated(now_));
    EXPECT_THAT(base::message(bearer_again().status()), HasSubstr("expired"));
}

}  // namespace
}  // namespace identity
