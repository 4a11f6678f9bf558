#include "common/security/identity/scram.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"

namespace identity {
namespace {

using testing::HasSubstr;

/// Users of one mechanism, by name.
struct Users {
    std::map<std::string, ScramCredential> by_name;

    ScramServer server(Hash hash, const std::string& nonce = "server-nonce") const {
        return {hash, nonce, "cluster-secret",
                [this](const ScramName& scram_name) -> std::optional<ScramCredential> {
                    const auto found =
                        by_name.find((scram_name.token ? "token " : "") + scram_name.name);
                    if (found == by_name.end()) return std::nullopt;
                    return found->second;
                }};
    }
};

Users with_user(const std::string& name, const std::string& password, Hash hash = Hash::sha256) {
    return {{{name, to_credential(hash, password, "salt-of-the-user", kMinIterations)}}};
}

std::string error(const base::Result<std::string>& response) {
    return response.ok() ? "none: " + *response : base::message(response.status());
}

struct Example {
    Hash hash;
    const char* proof;
    const char* signature;
};
// RFC 7677, section 3, and the same login with SHA-512, computed by Python's hashlib.
const Example kExamples[] = {
    {Hash::sha256, "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
     "6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="},
    {Hash::sha512,
     "gMGXRcevScNtxZ6/8lQYpGtnsNAc3mGcmNomv+xnoOMw+3R2xNJdMNnzMlTN8PPC6wdp6dybEmDYXYTxwnYPJQ==",
     "ZQnYEgWQMFmmsM8aQMF0nDDCy/AgCzkwk8CmMZYcMg0vSVlKDanekLtifDSeVGT4+5ZxXnJq199RVG2rR7N7Zw=="},
};
constexpr const char* kClientNonce = "rOprNGfwEbeRWgbNEkqO";
constexpr const char* kServerNonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
constexpr const char* kSalt = "W22ZaJ0SNY7soEsUEjb6gQ==";

TEST(ScramTest, TheExampleOfTheStandard) {
    const std::string nonces = std::string(kClientNonce) + kServerNonce;
    for (const auto& [hash, proof, signature] : kExamples) {
        Users users;
        users.by_name["user"] = to_credential(hash, "pencil", *from_base64(kSalt), 4096);
        ScramServer server = users.server(hash, kServerNonce);
        ScramClient client(hash, {"user"}, "pencil", kClientNonce);
        EXPECT_EQ(client.first(), std::string("n,,n=user,r=") + kClientNonce);
        const auto first = server.respond(client.first());
        ASSERT_TRUE(first.ok()) << first.status();
        EXPECT_EQ(*first, "r=" + nonces + ",s=" + kSalt + ",i=4096");
        const auto proved = client.prove(*first);
        ASSERT_TRUE(proved.ok()) << proved.status();
        EXPECT_EQ(*proved, "c=biws,r=" + nonces + ",p=" + proof);
        EXPECT_FALSE(server.done());
        const auto last = server.respond(*proved);
        ASSERT_TRUE(last.ok()) << last.status();
        EXPECT_EQ(*last, std::string("v=") + signature);
        EXPECT_TRUE(server.done());
        EXPECT_EQ(server.user().name, "user");
        EXPECT_TRUE(client.check(*last).ok());
    }
}

/// Returns "in" if the login succeeds, or else the server's error.
std::string log_in(const Users& users, const ScramName& scram_name, const std::string& password) {
    ScramServer server = users.server(Hash::sha256);
    ScramClient client(Hash::sha256, scram_name, password, "client-nonce");
    const auto first = server.respond(client.first());
    if (!first.ok()) return error(first);
    const auto last = server.respond(*client.prove(*first));
    EXPECT_EQ(last.ok(), server.done());
    if (!last.ok()) return error(last);
    EXPECT_TRUE(client.check(*last).ok());
    EXPECT_EQ(server.user().name, scram_name.name);
    return "in";
}

TEST(ScramTest, NamesMayHaveAnyCharacters) {
    for (const char* name : {"a,b", "a=b", "=2C", "=3D=2C,", "Jiří", "a\"b'c", "CN=b1,O=x", " "})
        EXPECT_EQ(log_in(with_user(name, "päss,word="), {name}, "päss,word="), "in") << name;
}

TEST(ScramTest, AFailureDoesNotRevealWhetherTheUserExists) {
    const Users users = with_user("anna", "right");
    const std::string wrong = log_in(users, {"anna"}, "wrong");
    EXPECT_THAT(wrong, HasSubstr("wrong user name or password"));
    EXPECT_EQ(log_in(users, {"bob"}, "right"), wrong);
    EXPECT_EQ(log_in(users, {"Anna"}, "right"), wrong);
    EXPECT_EQ(log_in(users, {"anna", true}, "right"), wrong) << "a token, not a user";

    const auto salt = [&](const std::string& name, const std::string& nonce) {
        const std::string first =
            *users.server(Hash::sha256).respond("n,,n=" + name + ",r=" + nonce);
        return first.substr(first.find(",s="));
    };
    EXPECT_EQ(salt("bob", "x"), salt("bob", "y")) << "as that of a user is";
    EXPECT_NE(salt("bob", "x"), salt("carl", "x"));
    EXPECT_NE(salt("bob", "x"), salt("bob", "x,tokenauth=true")) << "as with a user bob";
    EXPECT_THAT(salt("bob", "x"), HasSubstr(",i=4096"));
}

TEST(ScramTest, UnknownNamesLookLikeUsers) {
    const auto shown = [](const std::set<ScramParameters>& parameters, const std::string& message) {
        const auto no_user = [](const ScramName&) { return std::nullopt; };
        ScramServer server(Hash::sha256, "nonce", "cluster-secret", no_user, parameters);
        const std::string first = *server.respond("n,," + message);
        const size_t salt = first.find(",s=") + 3;
        const size_t rounds = first.find(",i=");
        return scram_parameters_of({*from_base64(first.substr(salt, rounds - salt)), "", "",
                                    std::stoi(first.substr(rounds + 3))});
    };
    const ScramParameters kafka_style =
        scram_parameters_of({to_salt(std::string(17, 'x')), "", "", 8192});
    const ScramParameters librdkafka_style =
        scram_parameters_of({std::string(64, 'x'), "", "", 4096});
    EXPECT_EQ(kafka_style, (ScramParameters{8192, 0}));
    EXPECT_EQ(librdkafka_style, (ScramParameters{4096, 64}));
    std::set<ScramParameters> seen;
    for (int i = 0; i < 40; ++i) {
        const std::string message = "n=user-" + std::to_string(i) + ",r=x";
        EXPECT_EQ(shown({}, message), ScramParameters());
        EXPECT_EQ(shown({kafka_style}, message), kafka_style);
        EXPECT_EQ(shown({kafka_style}, message + ",tokenauth=true"), ScramParameters());
        seen.insert(shown({kafka_style, librdkafka_style}, message));
    }
    EXPECT_EQ(seen, (std::set<ScramParameters>{kafka_style, librdkafka_style}));
    for (const size_t size : {1u, 65u, 1000u})
        EXPECT_EQ(shown({{4096, size}}, "n=bob,r=x"), (ScramParameters{4096, size}));
}

TEST(ScramTest, SaltsAreLikeThoseOfJava) {
    EXPECT_EQ(to_salt(std::string(17, '\0')), "0");
    EXPECT_EQ(to_salt(std::string(16, '\0') + '\x24'), "10");
    // new BigInteger(1, 17 bytes of ff).and(2^130 - 1).toString(36)
    EXPECT_EQ(to_salt(std::string(17, '\xff')), "1omfro7zwmumr3umxudzyj6scf");
}

TEST(ScramTest, TokenLoginsNeedTheTokenauthExtension) {
    Users users = with_user("token id-1", "hmac");
    EXPECT_EQ(log_in(users, {"id-1", true}, "hmac"), "in");
    EXPECT_THAT(log_in(users, {"id-1"}, "hmac"), HasSubstr("wrong user name"));
}

TEST(ScramTest, AFirstMessageThatIsMalformedIsRefused) {
    const Users users = with_user("anna", "right");
    for (const std::string message : {"",
                                      "n",
                                      "n,",
                                      "n,,",
                                      "n,,n=anna",
                                      "n,,n=anna,",
                                      "n,,n=anna,r=",
                                      "n,,r=x,n=anna",
                                      "y,,n=anna,r=x",
                                      "p=tls-unique,,n=anna,r=x",
                                      "n,,n=,r=x",
                                      "n,,n=an=na,r=x",
                                      "n,,n=an=2c,r=x",
                                      "n,,n=anna=,r=x",
                                      "n,,n=an\nna,r=x",
                                      "n,,n=anna,r=x\x01",
                                      "n,,n=anna,r=\xc3\xa9",
                                      "n,a=bob,n=anna,r=x",
                                      "n,a=,n=anna,r=x",
                                      "n,b,n=anna,r=x",
                                      "n,,m=x,n=anna,r=x",
                                      "N,,n=anna,r=x"}) {
        ScramServer server = users.server(Hash::sha256);
        EXPECT_FALSE(server.respond(message).ok()) << message;
        EXPECT_FALSE(server.respond("n,,n=anna,r=x").ok()) << "after " << message;
    }
    EXPECT_THAT(error(users.server(Hash::sha256).respond("n,,n=" + std::string(20'000, 'a'))),
                HasSubstr("too long"));
    EXPECT_TRUE(users.server(Hash::sha256).respond("n,a=anna,n=anna,r=x,ext=1").ok());
}

TEST(ScramTest, RejectsReplayedAndAlteredMessages) {
    const Users users = with_user("anna", "right");
    ScramClient client(Hash::sha256, {"anna"}, "right", "client-nonce");
    ScramServer before = users.server(Hash::sha256, "before");
    const std::string replayed = *client.prove(*before.respond(client.first()));
    ASSERT_TRUE(before.respond(replayed).ok());
    EXPECT_FALSE(before.respond(replayed).ok());
    EXPECT_FALSE(before.done());

    const auto changed = [&](const std::string& from, const std::string& to) {
        ScramServer server = users.server(Hash::sha256);
        const std::string proved = *client.prove(*server.respond(client.first()));
        EXPECT_THAT(proved, HasSubstr(from));
        return error(server.respond(absl::StrReplaceAll(proved, {{from, to}})));
    };
    EXPECT_THAT(changed("c=", "c="), HasSubstr("none: v="));
    EXPECT_THAT(changed("c=biws", "c=eSws"), HasSubstr("does not belong"));
    EXPECT_THAT(changed("server-nonce", "server"), HasSubstr("does not belong"));
    EXPECT_THAT(changed("server-nonce", "before"), HasSubstr("does not belong"));
    EXPECT_THAT(changed("server-nonce", "server-nonce,x=1"), HasSubstr("wrong user name"));
    EXPECT_THAT(changed(",p=", ",q="), HasSubstr("no proof"));
    EXPECT_THAT(changed(",p=", ",p=AA"), HasSubstr("malformed proof"));
    EXPECT_THAT(changed("c=biws,", ""), HasSubstr("malformed"));
    ScramServer server = users.server(Hash::sha256);
    EXPECT_FALSE(server.respond(replayed).ok()) << "a last message first";
    ScramServer later = users.server(Hash::sha256);
    ASSERT_TRUE(later.respond(client.first()).ok());
    EXPECT_THAT(error(later.respond(replayed)), HasSubstr("does not belong"));
}

TEST(ScramTest, LibrdkafkaMayRepeatItsNonce) {
    const Users users = with_user("anna", "right");
    ScramServer server = users.server(Hash::sha256);
    const std::string bare = "n=anna,r=client-nonce";
    const std::string first = *server.respond("n,," + bare);
    const std::string last = "c=biws,r=client-nonceclient-nonceserver-nonce";
    const std::string salted = pbkdf2(Hash::sha256, "right", "salt-of-the-user", kMinIterations);
    const std::string key = hmac(Hash::sha256, salted, "Client Key");
    std::string proof =
        hmac(Hash::sha256, digest(Hash::sha256, key), bare + "," + first + "," + last);
    for (size_t i = 0; i < proof.size(); ++i) proof[i] = static_cast<char>(proof[i] ^ key[i]);
    EXPECT_THAT(error(server.respond(last + ",p=" + absl::Base64Escape(proof))),
                HasSubstr("none: v="));
    EXPECT_TRUE(server.done());
}

TEST(ScramTest, AClientVerifiesTheServer) {
    ScramClient client(Hash::sha256, {"anna"}, "right", "client-nonce");
    EXPECT_FALSE(client.check("v=").ok()) << "before any proof";
    for (const char* first :
         {"", "r=client-nonce,s=AAAA,i=4096", "r=other,s=AAAA,i=4096", "r=client-nonceX,s=A,i=4096",
          "r=client-nonceX,s=AAAA,i=4095", "r=client-nonceX,s=AAAA,i=2000000000",
          "r=client-nonceX,s=AAAA,i=4096x", "r=client-nonceX,s=AAAA", "e=other-error"})
        EXPECT_FALSE(client.prove(first).ok()) << first;
    ASSERT_TRUE(client.prove("r=client-nonceX,s=AAAA,i=4096").ok());
    for (const char* last : {"", "v=", "v=AAAA"})
        EXPECT_THAT(base::message(client.check(last)), HasSubstr("not the right one")) << last;
    EXPECT_THAT(base::message(client.check("e=invalid-proof")), HasSubstr("refuses the log-in"));
}

TEST(ScramTest, SaltedPasswordsGiveTheSameCredential) {
    const auto by_password = to_credential(Hash::sha512, "p", "salt", 5000);
    const auto by_salted = to_credential_of_salted(
        Hash::sha512, pbkdf2(Hash::sha512, "p", "salt", 5000), "salt", 5000);
    ASSERT_TRUE(by_salted.ok()) << by_salted.status();
    EXPECT_EQ(by_password.stored_key, by_salted->stored_key);
    EXPECT_EQ(by_password.server_key, by_salted->server_key);
    for (const size_t size : {1u, 32u, 65u})
        EXPECT_TRUE(to_credential_of_salted(Hash::sha512, std::string(size, 'a'), "", 5000).ok())
            << size;
    EXPECT_FALSE(to_credential_of_salted(Hash::sha512, "", "", 5000).ok());
    EXPECT_EQ(scram_hash("SCRAM-SHA-512"), Hash::sha512);
    EXPECT_EQ(scram_hash("SCRAM-SHA-1"), std::nullopt);
}

}  // namespace
}  // namespace identity
