#include "security/identity/login.h"

#include <gmock/gmock.h>

#include "security/identity/plain.h"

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

    base::Result<Login::Answer> answer(const std::string& token) {
        return login_.answer(token, now_, kWall + now_);
    }
    base::Result<Login::Answer> plain_as(const std::string& user, const std::string& password) {
        EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::accepted);
        return answer(to_message(PlainLogin{user, password}));
    }
    base::Result<Login::Answer> bearer_again() {
        EXPECT_EQ(login_.begin("OAUTHBEARER", now_), Handshake::accepted);
        return answer(to_message(BearerLogin{.authzid = "", .token = "a.b.c", .extensions = {}}));
    }

    JaasLogin users_ = *parse_jaas(
        "PlainLoginModule required user_anna=\"secret\" "
        "user_bob=\"other\";");
    ScramCredential anna_ = to_credential(Hash::sha256, "secret", "salt", kLeastIterations);
    base::TimestampMs expires_ = kWall + 60'000;
    std::optional<Proven> token_;  // anna's delegation token
    LoginRules rules_;
    Login login_{rules_};
    base::InstantMs now_ = 0;
};

TEST_F(LoginTest, NothingIsServedBeforeAUserHasLoggedIn) {
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_FALSE(answer("early").ok());
    EXPECT_EQ(login_.begin("GSSAPI", now_), Handshake::unknown_mechanism);
    EXPECT_FALSE(login_.under_way());
    const auto told = plain_as("anna", "secret");
    ASSERT_TRUE(told.ok()) << told.status();
    EXPECT_EQ(told->token, "");
    EXPECT_EQ(told->lifetime_ms, 0);
    EXPECT_TRUE(login_.serves(now_));
    EXPECT_EQ(login_.who()->name, "anna");
}

TEST_F(LoginTest, AWrongPasswordTellsNothing) {
    const auto wrong = plain_as("anna", "guess");
    Login other(rules_);
    EXPECT_EQ(other.begin("PLAIN", now_), Handshake::accepted);
    const auto unknown = other.answer(to_message(PlainLogin{"nobody", "guess"}), now_, kWall);
    EXPECT_FALSE(wrong.ok());
    EXPECT_EQ(wrong.status(), unknown.status());
    EXPECT_FALSE(login_.serves(now_));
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
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_TRUE(login_.accept({.name = "carl", .cluster_user = true}, now_, kWall).ok());
    EXPECT_TRUE(login_.serves(now_));
}

TEST_F(LoginTest, ScramTakesTwoMessages) {
    EXPECT_EQ(login_.begin("SCRAM-SHA-256", now_), Handshake::accepted);
    ScramClient client(Hash::sha256, {"anna"}, "secret", "client-nonce");
    const auto first = answer(client.first());
    ASSERT_TRUE(first.ok()) << first.status();
    EXPECT_TRUE(login_.under_way());
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state);
    const auto last = answer(*client.prove(first->token));
    ASSERT_TRUE(last.ok()) << last.status();
    EXPECT_TRUE(client.check(last->token).ok());
    EXPECT_TRUE(login_.serves(now_));
    EXPECT_EQ(login_.who()->token, "");
}

TEST_F(LoginTest, ADelegationTokenProvesItsOwnerUntilItExpires) {
    const auto log_in = [this] {
        EXPECT_EQ(login_.begin("SCRAM-SHA-256", now_), Handshake::accepted);
        ScramClient client(Hash::sha256, {"some-id", true}, "secret", "client-nonce");
        return answer(*client.prove(answer(client.first())->token));
    };
    token_ = Proven{.name = "anna", .until = kWall + 5'000, .token = "some-id"};
    EXPECT_EQ(log_in()->lifetime_ms, 5'000);
    EXPECT_EQ(login_.who()->name, "anna");
    EXPECT_EQ(login_.who()->token, "some-id");
    now_ = 5'000;
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_THAT(base::message(log_in().status()), HasSubstr("expired"));

    Login other(rules_);
    token_.reset();
    EXPECT_EQ(other.begin("SCRAM-SHA-256", now_), Handshake::accepted);
    ScramClient client(Hash::sha256, {"some-id", true}, "secret", "client-nonce");
    const auto first = other.answer(client.first(), now_, kWall);
    EXPECT_FALSE(other.answer(*client.prove(first->token), now_, kWall).ok())
        << "it was deleted meanwhile";
    EXPECT_FALSE(other.serves(now_));
}

TEST_F(LoginTest, WithoutAnEndOfTheSessionNobodyLogsInAgain) {
    ASSERT_TRUE(plain_as("anna", "secret").ok());
    now_ = 1'000'000;
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state);
    EXPECT_TRUE(login_.serves(now_));
}

TEST_F(LoginTest, ASessionEndsUnlessTheClientLogsInAgain) {
    rules_.max_session_ms["PLAIN"] = 10'000;
    EXPECT_EQ(plain_as("anna", "secret")->lifetime_ms, 10'000);
    now_ = 999;
    EXPECT_EQ(login_.begin("PLAIN", now_), Handshake::illegal_state) << "too soon";
    now_ = 9'000;
    EXPECT_EQ(plain_as("anna", "secret")->lifetime_ms, 10'000);
    now_ = 18'999;
    EXPECT_TRUE(login_.serves(now_));
    now_ = 19'000;
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_TRUE(plain_as("anna", "secret").ok()) << "late, but still possible";
    EXPECT_TRUE(login_.serves(now_));
}

TEST_F(LoginTest, AConnectionKeepsItsUserAndItsMechanism) {
    rules_.max_session_ms["PLAIN"] = 10'000;
    ASSERT_TRUE(plain_as("anna", "secret").ok());
    now_ = 5'000;
    EXPECT_THAT(base::message(plain_as("bob", "other").status()), HasSubstr("can't change"));
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_EQ(login_.who()->name, "anna");

    Login other(rules_);
    EXPECT_EQ(other.begin("PLAIN", 0), Handshake::accepted);
    ASSERT_TRUE(other.answer(to_message(PlainLogin{"anna", "secret"}), 0, kWall).ok());
    EXPECT_EQ(other.begin("OAUTHBEARER", now_), Handshake::accepted);
    const std::string token =
        to_message(BearerLogin{.authzid = "", .token = "a.b.c", .extensions = {}});
    EXPECT_THAT(base::message(other.answer(token, now_, kWall).status()),
                HasSubstr("can't change"));
}

TEST_F(LoginTest, ASessionEndsWithItsTokenAtTheLatest) {
    rules_.max_session_ms["PLAIN"] = 1'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 60'000);
    EXPECT_THAT(login_.who()->groups, testing::ElementsAre("ops"));
    rules_.max_session_ms["OAUTHBEARER"] = 10'000;
    now_ = 30'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 10'000);
    now_ = 55'000;
    EXPECT_EQ(bearer_again()->lifetime_ms, 5'000);
    now_ = 60'000;
    EXPECT_FALSE(login_.serves(now_));
    EXPECT_THAT(base::message(bearer_again().status()), HasSubstr("expired"));
}

}  // namespace
}  // namespace identity
