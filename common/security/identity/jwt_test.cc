#include "common/security/identity/jwt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <cstring>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "common/base/check.h"
#include "common/security/identity/bearer.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/key_fixture.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kClaims =
    R"({"sub":"anna","iat":1797999990,"exp":1798000060,"scope":["b","a"]})";

/// A key that signs tokens.
struct Signer {
    PrivateKey key;
    std::string algorithm;
    std::string jwk;
};

std::string encoded_parameter(const EVP_PKEY* key, const char* name, int size = 0) {
    BIGNUM* value = nullptr;
    CHECK(EVP_PKEY_get_bn_param(key, name, &value) == 1);
    std::string bytes(static_cast<size_t>(size > 0 ? size : BN_num_bytes(value)), '\0');
    BN_bn2binpad(value, reinterpret_cast<unsigned char*>(bytes.data()),
                 static_cast<int>(bytes.size()));
    BN_free(value);
    return absl::WebSafeBase64Escape(bytes);
}

Signer rsa_signer(const std::string& algorithm, int bits = 2048) {
    Signer created{PrivateKey(EVP_RSA_gen(static_cast<size_t>(bits))), algorithm, ""};
    created.jwk = R"({"kty":"RSA","use":"sig","kid":"rsa","n":")" +
                  encoded_parameter(created.key.get(), OSSL_PKEY_PARAM_RSA_N) + R"(","e":")" +
                  encoded_parameter(created.key.get(), OSSL_PKEY_PARAM_RSA_E) + "\"}";
    return created;
}

Signer curve_signer(const std::string& algorithm, const char* curve, int size) {
    Signer created{PrivateKey(EVP_EC_gen(curve)), algorithm, ""};
    created.jwk =
        std::string(R"({"kty":"EC","crv":")") + curve + R"(","kid":")" + curve + R"(","x":")" +
        encoded_parameter(created.key.get(), OSSL_PKEY_PARAM_EC_PUB_X, size) + R"(","y":")" +
        encoded_parameter(created.key.get(), OSSL_PKEY_PARAM_EC_PUB_Y, size) + "\"}";
    return created;
}

Signer edwards_signer(const char* curve) {
    Signer created{PrivateKey(EVP_PKEY_Q_keygen(nullptr, nullptr, curve)), "EdDSA", ""};
    std::string x(57, '\0');
    size_t size = x.size();
    CHECK(EVP_PKEY_get_raw_public_key(created.key.get(), reinterpret_cast<unsigned char*>(x.data()),
                                      &size) == 1);
    created.jwk = std::string(R"({"kty":"OKP","crv":")") + curve + R"(","x":")" +
                  absl::WebSafeBase64Escape(x.substr(0, size)) + "\"}";
    return created;
}

const Signer& rsa() {
    static const Signer created = rsa_signer("RS256");
    return created;
}
const Signer& p256() {
    static const Signer created = curve_signer("ES256", "P-256", 32);
    return created;
}

std::string signature(const Signer& signer, const std::string& text) {
    const std::string& name = signer.algorithm;
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
    EVP_PKEY_CTX* settings = nullptr;
    CHECK(EVP_DigestSignInit(context.get(), &settings,
                             EVP_get_digestbyname(("SHA" + name.substr(2)).c_str()), nullptr,
                             signer.key.get()) == 1);
    if (name[0] == 'P') {
        EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING);
        EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST);
    }
    std::string out(1024, '\0');
    size_t size = out.size();
    auto* bytes = reinterpret_cast<unsigned char*>(out.data());
    CHECK(EVP_DigestSign(context.get(), bytes, &size,
                         reinterpret_cast<const unsigned char*>(text.data()), text.size()) == 1);
    out.resize(size);
    if (!name.starts_with("ES")) return out;
    const unsigned char* at = bytes;
    const Owned<ECDSA_SIG, ECDSA_SIG_free> both(
        d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size)));
    const int half = name == "ES256" ? 32 : name == "ES384" ? 48 : 66;
    std::string raw(static_cast<size_t>(2 * half), '\0');
    auto* to = reinterpret_cast<unsigned char*>(raw.data());
    BN_bn2binpad(ECDSA_SIG_get0_r(both.get()), to, half);
    BN_bn2binpad(ECDSA_SIG_get0_s(both.get()), to + half, half);
    return raw;
}

std::string token_of(const Signer& signer, const std::string& claims = kClaims,
                     std::string header = "") {
    if (header.empty()) header = R"({"alg":")" + signer.algorithm + "\"}";
    const std::string text =
        absl::WebSafeBase64Escape(header) + "." + absl::WebSafeBase64Escape(claims);
    return text + "." + absl::WebSafeBase64Escape(signature(signer, text));
}

KeySet set_of(const std::string& jwks) {
    auto parsed = KeySet::parse(R"({"keys":[)" + jwks + "]}");
    CHECK(parsed.ok()) << parsed.status();
    return *std::move(parsed);
}

/// "User until 1798000060000", or the error.
std::string verified(const std::string& token, const KeySet& keys, const TokenRules& rules = {}) {
    const auto checked = verify_jwt(token, keys, rules, kTestNow);
    if (checked.ok()) return checked->principal + " until " + std::to_string(checked->expires);
    return base::message(checked.status());
}

TEST(JwtTest, EveryAlgorithmIsVerified) {
    const Signer p384 = curve_signer("ES384", "P-384", 48);
    const Signer p521 = curve_signer("ES512", "P-521", 66);
    const KeySet keys = set_of(rsa().jwk + "," + p256().jwk + "," + p384.jwk + "," + p521.jwk +
                               R"(,{"kty":"oct"})");
    EXPECT_EQ(keys.keys().size(), 4u);
    for (const Signer* signer : {&p256(), &p384, &p521})
        EXPECT_EQ(verified(token_of(*signer), keys), "anna until 1798000060000");
    for (const char* algorithm : {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}) {
        EVP_PKEY_up_ref(rsa().key.get());
        const Signer signer{PrivateKey(rsa().key.get()), algorithm, ""};
        const std::string token = token_of(signer);
        EXPECT_EQ(verified(token, keys), "anna until 1798000060000") << algorithm;
        std::string changed = token;
        changed[token.find('.') + 5] ^= 1;
        EXPECT_EQ(verified(changed, keys), "the token's signature is wrong") << algorithm;
    }
}

TEST(JwtTest, EdwardsCurvesAreVerified) {
    for (const char* curve : {"Ed25519", "Ed448"}) {
        const Signer signer = edwards_signer(curve);
        const KeySet keys = set_of(p256().jwk + "," + signer.jwk);
        EXPECT_EQ(verified(token_of(signer), keys), "anna until 1798000060000") << curve;
        EXPECT_THAT(verified(token_of(edwards_signer(curve)), keys), HasSubstr("is wrong"));
        EXPECT_THAT(verified(token_of(p256(), kClaims, R"({"alg":"EdDSA"})"), keys),
                    HasSubstr("is wrong"));
    }
}

TEST(JwtTest, Base64MayBePadded) {
    const auto padded = [](const std::string& url) {
        return absl::Base64Escape(*from_base64url(url));
    };
    const std::string n = encoded_parameter(rsa().key.get(), OSSL_PKEY_PARAM_RSA_N);
    const KeySet keys = set_of(absl::StrReplaceAll(rsa().jwk, {{n, padded(n)}}));
    const std::string text =
        absl::Base64Escape(R"({"alg":"RS256" })") + "." + absl::Base64Escape(kClaims);
    EXPECT_EQ(verified(text + "." + absl::Base64Escape(signature(rsa(), text)), keys),
              "anna until 1798000060000");
}

TEST(JwtTest, ASessionLastsThroughTheClockSkew) {
    const std::string token = token_of(p256(), R"({"sub":"anna","iat":1,"exp":1797999990})");
    EXPECT_EQ(verified(token, set_of(p256().jwk)), "anna until 1798000020000");
}

/// The groups of a token with these claims, joined by "|", or the error.
std::string groups_of(const std::string& claims, const std::string& claim) {
    const std::string all = R"({"sub":"anna","iat":1,"exp":1798000060,)" + claims + "}";
    const auto token =
        verify_jwt(token_of(p256(), all), set_of(p256().jwk), {.groups_claim = claim}, kTestNow);
    return token.ok() ? absl::StrJoin(token->groups, "|") : base::message(token.status());
}

TEST(JwtTest, AClaimGivesGroups) {
    EXPECT_EQ(groups_of(R"("g":["b","/a/x","b",""])", "g"), "/a/x|b");
    EXPECT_EQ(groups_of(R"("g":"Domain Users, all")", "g"), "Domain Users, all");
    EXPECT_EQ(groups_of(R"("scope":"write read")", "scope"), "read|write");
    EXPECT_EQ(groups_of(R"("realm_access":{"roles":["a"]})", "realm_access.roles"), "a");
    EXPECT_EQ(groups_of(R"("r":{"my":7,"my.app":{"roles":["a"]}})", "r.my.app.roles"), "a");
    EXPECT_EQ(groups_of(R"("https://x.example/g":["a"])", "https://x.example/g"), "a");
    for (const char* none : {R"("other":["a"])", R"("g":null)", R"("g":[])"})
        EXPECT_EQ(groups_of(none, "g"), "") << none;
    EXPECT_EQ(groups_of(R"("groups":["a"],"":["b"])", ""), "") << "no claim is configured";
}

TEST(JwtTest, NoGroupIsDroppedSilently) {
    for (const char* wrong : {R"("g":7)", R"("g":["a",7])", R"("g":{"a":"b"})", R"("g":[["a"]])"})
        EXPECT_THAT(groups_of(wrong, "g"), HasSubstr("neither a string nor a list")) << wrong;
    EXPECT_THAT(groups_of(R"("_claim_names":{"g":"src1"})", "g"), HasSubstr("is a link"));
    const auto many = [](int count, size_t bytes) {
        std::vector<std::string> names;
        for (int i = 0; i < count; ++i)
            names.push_back(std::to_string(100 + i) + std::string(bytes - 3, 'x'));
        return groups_of(R"("g":[")" + absl::StrJoin(names, R"(",")") + R"("])", "g");
    };
    EXPECT_THAT(many(200, 36), HasSubstr("|299x"));
    EXPECT_THAT(many(201, 36), HasSubstr("more than 200 groups"));
    EXPECT_THAT(many(100, 256), HasSubstr("12 KiB"));
    EXPECT_THAT(many(1, 257), HasSubstr("longer than 256 bytes"));
}

TEST(JwtTest, RejectsUnsignedTokens) {
    const KeySet keys = set_of(rsa().jwk);
    const std::string claims = "." + absl::WebSafeBase64Escape(kClaims) + ".";
    for (const char* header : {R"({"alg":"none"})", R"({"alg":"None"})", R"({"alg":""})", "{}",
                               R"({"alg":null})", R"({"alg":["RS256"]})"})
        EXPECT_THAT(verified(absl::WebSafeBase64Escape(header) + claims, keys),
                    HasSubstr("is not signed"))
            << header;
    // Signed with the public key as if it were a shared secret.
    const std::string text = absl::WebSafeBase64Escape(R"({"alg":"HS256","kid":"rsa"})") + "." +
                             absl::WebSafeBase64Escape(kClaims);
    EXPECT_THAT(
        verified(text + "." + absl::WebSafeBase64Escape(hmac(Hash::sha256, rsa().jwk, text)), keys),
        HasSubstr("is not signed"));
    EXPECT_THAT(verified(absl::WebSafeBase64Escape(R"({"alg":"RS256"})") + claims, keys),
                HasSubstr("signature is wrong"));
}

TEST(JwtTest, TheKeyIsTheOneThatTheTokenNames) {
    const KeySet keys = set_of(rsa().jwk + "," + p256().jwk);
    EXPECT_THAT(verified(token_of(p256(), kClaims, R"({"alg":"ES256","kid":"P-256"})"), keys),
                HasSubstr("anna"));
    const std::string newer = token_of(p256(), kClaims, R"({"alg":"ES256","kid":"next"})");
    EXPECT_TRUE(base::Status(verify_jwt(newer, keys, {}, kTestNow).status()).code() ==
                absl::StatusCode::kNotFound);
    EXPECT_THAT(verified(token_of(p256(), kClaims, R"({"alg":"ES256","kid":"rsa"})"), keys),
                HasSubstr("have none for the token"));
    const Signer other = curve_signer("ES256", "P-256", 32);
    EXPECT_THAT(verified(token_of(other), keys), HasSubstr("signature is wrong"));
    EXPECT_THAT(verified(token_of(p256(), kClaims, R"({"alg":"ES256","crit":["b64"]})"), keys),
                HasSubstr("crit"));
}

TEST(JwtTest, ValidatesClaims) {
    const KeySet keys = set_of(p256().jwk);
    const auto claims = [&](const std::string& more, const TokenRules& rules = {},
                            const char* times = R"("iat":1797999990,"exp":1798000060)") {
        return verified(token_of(p256(), "{" + more + (more.empty() ? "" : ",") + times + "}"),
                        keys, rules);
    };
    const std::string anna = R"("sub":"anna")";
    EXPECT_THAT(claims(anna), HasSubstr("anna until"));
    EXPECT_THAT(claims(anna, {}, R"("exp":1798000060)"), HasSubstr("when it was issued"));
    EXPECT_THAT(claims(anna, {}, R"("iat":1797999990)"), HasSubstr("when it expires"));
    EXPECT_THAT(claims(anna, {}, R"("iat":1,"exp":"1798000060")"), HasSubstr("when it expires"));
    EXPECT_THAT(claims(anna, {}, R"("iat":1,"exp":1e300)"), HasSubstr("when it expires"));
    EXPECT_THAT(claims(anna, {}, R"("iat":1,"exp":1797999971)"), HasSubstr("anna until"));
    EXPECT_THAT(claims(anna, {}, R"("iat":1,"exp":1797999970)"), HasSubstr("has expired"));
    EXPECT_THAT(claims(anna + R"(,"nbf":1798000030)"), HasSubstr("anna until"));
    EXPECT_THAT(claims(anna + R"(,"nbf":1798000031)"), HasSubstr("not valid yet"));

    EXPECT_THAT(claims(anna + R"(,"aud":"x")"),
                HasSubstr("set sasl.oauthbearer.expected.audience"));
    EXPECT_THAT(claims(anna + R"(,"aud":["x","kafka"])", {.audiences = {"a", "kafka"}}),
                HasSubstr("anna until"));
    EXPECT_THAT(claims(anna + R"(,"aud":"x")", {.audiences = {"kafka"}}),
                HasSubstr("another audience"));
    EXPECT_THAT(claims(anna, {.audiences = {"kafka"}}), HasSubstr("another audience"));
    EXPECT_THAT(claims(anna + R"(,"aud":[7])", {.audiences = {"kafka"}}), HasSubstr("malformed"));
    EXPECT_THAT(claims(anna + R"(,"iss":"https://a/")", {.issuer = "https://a/"}),
                HasSubstr("anna"));
    EXPECT_THAT(claims(anna + R"(,"iss":"https://a")", {.issuer = "https://a/"}),
                HasSubstr("another issuer"));

    for (const char* no_subject :
         {"", R"("sub":"")", R"("sub":" ")", R"("sub":7)", R"("sub":["anna"])"})
        EXPECT_THAT(claims(no_subject), HasSubstr("names nobody in the claim sub")) << no_subject;
    EXPECT_THAT(claims(R"("mail":"Jiří, =x")", {.subject_claim = "mail"}),
                HasSubstr("Jiří, =x until"));
    for (const char* none : {R"("")", R"(" ")", "[]"})
        EXPECT_THAT(claims(anna + R"(,"scope":)" + none), HasSubstr("anna until")) << none;
    for (const char* scope : {R"(["a","a"])", R"(["a",""])", "7", R"([["a"]])"})
        EXPECT_THAT(claims(anna + R"(,"scope":)" + scope), HasSubstr("scopes are malformed"))
            << scope;
    const std::string spaced = R"({"sub":"anna","iat":1,"exp":1798000060,"scope":"b  a b"})";
    for (const std::string& token : {token_of(p256()), token_of(p256(), spaced)})
        EXPECT_EQ(verify_jwt(token, keys, {}, kTestNow)->scopes,
                  (std::vector<std::string>{"a", "b"}));
}

TEST(JwtTest, IssuersWriteCoordinatesOfAnyLength) {
    // Half of all P-521 coordinates start with a zero byte, which size 0 omits; 67 adds one.
    for (const int size : {0, 0, 0, 0, 67}) {
        const Signer signer = curve_signer("ES512", "P-521", size);
        EXPECT_THAT(verified(token_of(signer), set_of(signer.jwk)), HasSubstr("anna"))
            << signer.jwk;
    }
}

TEST(JwtTest, RejectsMalformedTokens) {
    const KeySet keys = set_of(p256().jwk);
    const std::string token = token_of(p256());
    for (size_t size = 0; size < token.size(); ++size)
        EXPECT_THAT(verified(token.substr(0, size), keys), Not(HasSubstr("until"))) << size;
    for (const std::string& wrong :
         {token + ".", token + "=", token + " ", "." + token, " " + token})
        EXPECT_THAT(verified(wrong, keys), Not(HasSubstr("until"))) << wrong;
    EXPECT_THAT(verified(token_of(p256(), "[1]"), keys), HasSubstr("no JSON object"));
    EXPECT_THAT(verified(token_of(p256(), std::string(100'000, '[')), keys), HasSubstr("no JSON"));
    EXPECT_THAT(verified(std::string(600'000, 'a'), keys), HasSubstr("longer than"));
    const std::string header = R"({"alg":"ES256","x5c":")" + std::string(50'000, 'a') + "\"}";
    EXPECT_THAT(verified(token_of(p256(), kClaims, header), keys), HasSubstr("header is longer"));
}

TEST(JwtTest, RejectsUnusableKeySets) {
    const auto refusal = [](const std::string& json) {
        const auto set = KeySet::parse(json);
        return set.ok() ? "none" : base::message(set.status());
    };
    for (const char* json : {"", "{", "[]", "{}", R"({"keys":{}})", "null"})
        EXPECT_THAT(refusal(json), HasSubstr("no JSON Web Key Set")) << json;
    EXPECT_THAT(refusal(R"({"keys":[7]})"), HasSubstr("no object"));
    EXPECT_THAT(refusal(R"({"keys":[]})"), HasSubstr("no key that signs"));
    EXPECT_THAT(
        refusal(R"({"keys":[{"kty":"oct","k":"AAAA"},{"kty":"EC","crv":"P-256","x":"AA"}]})"),
        HasSubstr("no key that signs"));
    EXPECT_THAT(refusal(R"({"keys":[)" + rsa_signer("RS256", 1024).jwk + "]}"),
                HasSubstr("2,048 bits"));
    EXPECT_THAT(refusal(R"({"keys":[)" +
                        absl::StrReplaceAll(rsa().jwk, {{R"("e":"AQAB")", R"("e":"AQ")"}}) + "]}"),
                HasSubstr("no key that signs"));
    EXPECT_THAT(refusal(std::string(2u << 20, ' ')), HasSubstr("longer than 1 MiB"));
}

TEST(BearerTest, AMessageCarriesATokenAndExtensions) {
    const auto login = parse_bearer(
        "n,a=an=2Cna,\x01"
        "auth=bearer  a.b-_c\x01"
        "host=x y\x01\x01");
    ASSERT_TRUE(login.ok()) << login.status();
    EXPECT_EQ(login->authzid, "an,na");
    EXPECT_EQ(login->token, "a.b-_c");
    EXPECT_EQ(login->extensions, (std::map<std::string, std::string>{{"host", "x y"}}));
    EXPECT_EQ(parse_bearer(to_message(*login))->extensions, login->extensions);
    EXPECT_EQ(to_message({"", "t", {}}),
              "n,,\x01"
              "auth=Bearer t\x01\x01");
    for (const char* wrong : {"", "n,,", "n,,\x01", "n,,\x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01",
                              "n,,auth=Bearer t\x01\x01",
                              "y,,\x01"
                              "auth=Bearer t\x01\x01",
                              "n,,\x01"
                              "auth=Basic t\x01\x01",
                              "n,,\x01"
                              "auth=Bearer \x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01"
                              "auth=Bearer u\x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01"
                              "a1=b\x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01"
                              "a=\x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01"
                              "a\x01\x01",
                              "n,,\x01"
                              "auth=Bearer t\x01\x01x",
                              "n,a=,\x01"
                              "auth=Bearer t\x01\x01"})
        EXPECT_FALSE(parse_bearer(wrong).ok()) << wrong;
}

TEST(BearerTest, ABadTokenIsReportedBeforeTheLoginFails) {
    const auto verify = [](std::string_view token) -> base::Result<Token> {
        if (token != "good") return base::invalid("the token has expired");
        return Token{"anna", 7, {}};
    };
    BearerServer good(verify);
    EXPECT_EQ(good.respond(to_message({"anna", "good", {}})).value_or("?"), "");
    EXPECT_TRUE(good.done());
    EXPECT_EQ(good.token().principal, "anna");
    EXPECT_FALSE(good.respond("\x01").ok());
    EXPECT_FALSE(good.done());
    for (const BearerLogin& login : {BearerLogin{"", "bad", {}}, BearerLogin{"bob", "good", {}}}) {
        BearerServer server(verify);
        EXPECT_EQ(server.respond(to_message(login)).value_or("?"), R"({"status":"invalid_token"})");
        EXPECT_FALSE(server.done());
        EXPECT_FALSE(server.respond("\x01").ok());
        EXPECT_FALSE(server.respond(to_message({"", "good", {}})).ok());
        EXPECT_FALSE(server.done());
    }
}

}  // namespace
}  // namespace identity
