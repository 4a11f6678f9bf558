#include "common/security/identity/jwt.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <set>

#include <nlohmann/json.hpp>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "common/base/contains.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/group_claim.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

using Json = nlohmann::json;
using BigNumber = Owned<BIGNUM, BN_free>;

constexpr size_t kMaxTokenBytes = 512u << 10;
/// The header is parsed before authentication, and parsing needs 60 times its size in memory.
constexpr size_t kMaxHeaderBytes = 64u << 10;
constexpr size_t kMaxKeySetBytes = 1u << 20;
constexpr size_t kMaxKeys = 1000;

struct Curve {
    std::string_view name;  // of a literal, so it ends with a NUL
    size_t size;            // bytes per coordinate
};
constexpr Curve kCurves[] = {{"P-256", 32}, {"P-384", 48}, {"P-521", 66}};

/// The key type of Ed25519 and Ed448 (RFC 8037), which share one algorithm.
constexpr std::string_view kEdwards = "OKP";

struct Algorithm {
    std::string_view name;
    const EVP_MD* (*hash)();  // null: the curve implies it
    std::string_view curve;   // empty: RSA
    bool pss = false;
};
constexpr Algorithm kAlgorithms[] = {
    {"RS256", EVP_sha256, ""},       {"RS384", EVP_sha384, ""},
    {"RS512", EVP_sha512, ""},       {"PS256", EVP_sha256, "", true},
    {"PS384", EVP_sha384, "", true}, {"PS512", EVP_sha512, "", true},
    {"ES256", EVP_sha256, "P-256"},  {"ES384", EVP_sha384, "P-384"},
    {"ES512", EVP_sha512, "P-521"},  {"EdDSA", nullptr, kEdwards},
};

/// Like Kafka, also accepts the padding and the characters + and / that some issuers write.
std::optional<std::string> decode_part(std::string_view text) {
    if (text.size() % 4 == 0)
        for (int i = 0; i < 2 && text.ends_with('='); ++i) text.remove_suffix(1);
    return from_base64url(
        absl::StrReplaceAll({text.data(), text.size()}, {{"+", "-"}, {"/", "_"}}));
}

Json parsed_json(std::string_view text) {
    return Json::parse(text.begin(), text.end(), nullptr, /*allow_exceptions=*/false);
}

/// Returns an empty string if the member is missing or not a string.
std::string string_member(const Json& object, const std::string& name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

BigNumber to_number(const std::string& bytes) {
    return BigNumber(BN_bin2bn(octets_of(bytes), static_cast<int>(bytes.size()), nullptr));
}

std::shared_ptr<EVP_PKEY> public_key_from(const char* kind, OSSL_PARAM_BLD* fields) {
    const Owned<OSSL_PARAM, OSSL_PARAM_free> all(OSSL_PARAM_BLD_to_param(fields));
    const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
        EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr));
    EVP_PKEY* key = nullptr;
    if (!all || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
        EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, all.get()) != 1)
        return nullptr;
    return {key, EVP_PKEY_free};
}

std::shared_ptr<EVP_PKEY> rsa_key(const Json& jwk) {
    const auto modulus = decode_part(string_member(jwk, "n"));
    const auto exponent = decode_part(string_member(jwk, "e"));
    // 2,048 to 8,192 bits: shorter keys are unsafe, longer ones are slow to verify.
    if (!modulus || !exponent || modulus->size() < 256 || modulus->size() > 1025 ||
        exponent->empty() || exponent->size() > 8)
        return nullptr;
    const BigNumber n = to_number(*modulus);
    const BigNumber e = to_number(*exponent);
    // An exponent of 1 makes signatures trivial to forge.
    if (BN_is_odd(e.get()) == 0 || BN_is_one(e.get()) != 0) return nullptr;
    const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> fields(OSSL_PARAM_BLD_new());
    OSSL_PARAM_BLD_push_BN(fields.get(), OSSL_PKEY_PARAM_RSA_N, n.get());
    OSSL_PARAM_BLD_push_BN(fields.get(), OSSL_PKEY_PARAM_RSA_E, e.get());
    return public_key_from("RSA", fields.get());
}

/// Pads or trims to the curve's size: some issuers omit leading zeros, or add one.
std::optional<std::string> coordinate(const Json& jwk, const char* name, const Curve& curve) {
    const auto bytes = decode_part(string_member(jwk, name));
    if (!bytes || bytes->empty() || bytes->size() > curve.size + 1) return std::nullopt;
    std::string padded(curve.size, '\0');
    if (BN_bn2binpad(to_number(*bytes).get(), writable_octets(padded),
                     static_cast<int>(padded.size())) < 0)
        return std::nullopt;
    return padded;
}

std::shared_ptr<EVP_PKEY> curve_key(const Json& jwk, const Curve& curve) {
    const auto x = coordinate(jwk, "x", curve);
    const auto y = coordinate(jwk, "y", curve);
    if (!x || !y) return nullptr;
    const std::string point = '\x04' + *x + *y;  // uncompressed form
    const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> fields(OSSL_PARAM_BLD_new());
    OSSL_PARAM_BLD_push_utf8_string(fields.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.name.data(), 0);
    OSSL_PARAM_BLD_push_octet_string(fields.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                     point.size());
    return public_key_from("EC", fields.get());
}

std::shared_ptr<EVP_PKEY> edwards_key(const Json& jwk) {
    const std::string curve = string_member(jwk, "crv");
    const auto x = decode_part(string_member(jwk, "x"));
    if (!x || (curve != "Ed25519" && curve != "Ed448")) return nullptr;
    EVP_PKEY* key =
        EVP_PKEY_new_raw_public_key_ex(nullptr, curve.c_str(), nullptr, octets_of(*x), x->size());
    if (key == nullptr) return nullptr;
    return {key, EVP_PKEY_free};
}

/// The result's `key` is null if the JWK can't verify any supported token.
KeySet::Key key_of(const Json& jwk) {
    KeySet::Key key{string_member(jwk, "kid"), string_member(jwk, "alg"), "", nullptr};
    const std::string use = string_member(jwk, "use");
    if (!use.empty() && use != "sig") return key;
    const std::string kind = string_member(jwk, "kty");
    if (kind == "RSA") key.key = rsa_key(jwk);
    if (kind == kEdwards) {
        key.curve = kEdwards;
        key.key = edwards_key(jwk);
    }
    if (kind != "EC") return key;
    key.curve = string_member(jwk, "crv");
    for (const Curve& curve : kCurves)
        if (key.curve == curve.name) key.key = curve_key(jwk, curve);
    return key;
}

/// Converts an ECDSA signature from two concatenated numbers to the DER that OpenSSL expects.
std::string to_der(const std::string& signature) {
    const size_t half = signature.size() / 2;
    BigNumber r = to_number(signature.substr(0, half));
    BigNumber s = to_number(signature.substr(half));
    const Owned<ECDSA_SIG, ECDSA_SIG_free> both(ECDSA_SIG_new());
    ECDSA_SIG_set0(both.get(), r.release(), s.release());
    unsigned char* der = nullptr;
    const int size = i2d_ECDSA_SIG(both.get(), &der);
    return adopt_octets(der, size);
}

bool signed_by(const KeySet::Key& key, const Algorithm& algorithm, std::string_view text,
               const std::string& signature) {
    std::string encoded_signature = signature;
    if (!algorithm.curve.empty() && algorithm.curve != kEdwards) {
        const auto* curve = std::ranges::find(kCurves, algorithm.curve, &Curve::name);
        if (signature.size() != 2 * curve->size) return false;
        encoded_signature = to_der(signature);
    }
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
    EVP_PKEY_CTX* settings = nullptr;  // owned by the context
    const EVP_MD* hash = algorithm.hash != nullptr ? algorithm.hash() : nullptr;
    if (EVP_DigestVerifyInit(context.get(), &settings, hash, nullptr, key.key.get()) != 1)
        return false;
    if (algorithm.pss && (EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) != 1 ||
                          EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) != 1))
        return false;
    return EVP_DigestVerify(context.get(), octets_of(encoded_signature), encoded_signature.size(),
                            octets_of(text), text.size()) == 1;
}

base::Status check_signature(const Json& header, std::string_view text,
                             const std::string& signature, const KeySet& keys) {
    const std::string name = string_member(header, "alg");
    const auto* algorithm =
        std::ranges::find(kAlgorithms, std::string_view(name), &Algorithm::name);
    if (algorithm == std::end(kAlgorithms))
        return base::invalid("the token is not signed by RS, PS or ES 256, 384 or 512, or EdDSA");
    if (header.contains("crit"))
        return base::invalid("the token needs an extension that is not supported (crit)");
    const std::string id = string_member(header, "kid");
    bool any = false;
    for (const KeySet::Key& key : keys.keys()) {
        if ((!id.empty() && key.id != id) || key.curve != algorithm->curve ||
            (!key.algorithm.empty() && key.algorithm != name))
            continue;
        any = true;
        if (signed_by(key, *algorithm, text, signature)) return base::ok();
    }
    if (!any) return base::not_found("the issuer's keys have none for the token");
    return base::invalid("the token's signature is wrong");
}

/// Converts a claim in seconds since 1970 to milliseconds; nullopt if it is not a valid time.
std::optional<base::TimestampMs> time_claim(const Json& claims, const char* name) {
    const auto found = claims.find(name);
    if (found == claims.end() || !found->is_number()) return std::nullopt;
    const auto seconds = found->get<double>();
    const bool in_range = seconds >= 0 && seconds < 1e12;
    if (!in_range) return std::nullopt;
    return static_cast<base::TimestampMs>(seconds * 1000);
}

/// Reads a claim that is a string or a list of strings; nullopt for any other type.
std::optional<std::vector<std::string>> string_list_claim(const Json& claims,
                                                          const std::string& name) {
    const auto found = claims.find(name);
    if (found == claims.end()) return std::vector<std::string>();
    if (found->is_string()) return std::vector{found->get<std::string>()};
    if (!found->is_array()) return std::nullopt;
    std::vector<std::string> all;
    for (const Json& one : *found) {
        if (!one.is_string()) return std::nullopt;
        all.push_back(one.get<std::string>());
    }
    return all;
}

/// In a string, spaces separate the scopes (RFC 6749). It may be empty, as in Keycloak's tokens.
std::optional<std::vector<std::string>> scopes_of(const Json& claims, const std::string& name) {
    const auto found = claims.find(name);
    if (found == claims.end() || !found->is_string()) return string_list_claim(claims, name);
    const std::set<std::string> once =
        absl::StrSplit(found->get<std::string>(), ' ', absl::SkipWhitespace());
    return std::vector<std::string>(once.begin(), once.end());
}

bool is_blank(const std::string& text) {
    return text.find_first_not_of(" \t\r\n") == std::string::npos;
}

base::Status check_audience(const Json& claims, const TokenRules& rules) {
    const auto named = string_list_claim(claims, "aud");
    if (!named) return base::invalid("the token's audience is malformed");
    if (rules.audiences.empty() && !claims.contains("aud")) return base::ok();
    for (const std::string& one : *named)
        if (base::contains(rules.audiences, one)) return base::ok();
    return base::invalid(rules.audiences.empty()
                             ? "the token names an audience: set sasl.oauthbearer.expected.audience"
                             : "the token is for another audience");
}

base::Result<Token> check_claims(const Json& claims, const TokenRules& rules,
                                 base::TimestampMs now) {
    const auto expires = time_claim(claims, "exp");
    if (!expires || !time_claim(claims, "iat"))
        return base::invalid(
            "the token does not say when it was issued (iat) and when it expires (exp), in "
            "seconds");
    if (*expires + rules.clock_skew_ms <= now) return base::invalid("the token has expired");
    if (claims.contains("nbf") &&
        time_claim(claims, "nbf").value_or(now + rules.clock_skew_ms + 1) >
            now + rules.clock_skew_ms)
        return base::invalid("the token is not valid yet");
    if (!rules.issuer.empty() && string_member(claims, "iss") != rules.issuer)
        return base::invalid("the token is from another issuer");
    RETURN_IF_ERROR(check_audience(claims, rules));
    Token token{string_member(claims, rules.subject_claim),
                *expires > now ? *expires : *expires + rules.clock_skew_ms,
                {}};
    if (is_blank(token.principal))
        return base::invalid("the token names nobody in the claim " + rules.subject_claim);
    auto scopes = scopes_of(claims, rules.scope_claim);
    if (scopes) std::ranges::sort(*scopes);
    if (!scopes || std::ranges::any_of(*scopes, is_blank) ||
        std::ranges::adjacent_find(*scopes) != scopes->end())
        return base::invalid("the token's scopes are malformed: blank, or one twice");
    token.scopes = *std::move(scopes);
    if (rules.groups_claim.empty()) return token;
    // Spaces separate names only in the scope claim: "Domain Users" is one group.
    const bool by_scope = rules.groups_claim == rules.scope_claim;
    const Json scope = Json::object({{rules.scope_claim, token.scopes}});
    ASSIGN_OR_RETURN(token.groups, groups_in_claim(by_scope ? scope : claims, rules.groups_claim));
    return token;
}

}  // namespace

base::Result<KeySet> KeySet::parse(std::string_view json) {
    const QuietErrors quiet;
    if (json.size() > kMaxKeySetBytes) return base::invalid("is longer than 1 MiB");
    const Json set = parsed_json(json);
    const auto keys = set.is_object() ? set.find("keys") : set.end();
    if (!set.is_object() || keys == set.end() || !keys->is_array())
        return base::invalid("is no JSON Web Key Set: {\"keys\": [...]}");
    if (keys->size() > kMaxKeys) return base::invalid("has more than 1,000 keys");
    KeySet parsed;
    for (const Json& jwk : *keys) {
        if (!jwk.is_object()) return base::invalid("has a key that is no object");
        if (Key key = key_of(jwk); key.key) parsed.keys_.push_back(std::move(key));
    }
    if (parsed.keys_.empty())
        return base::invalid(
            "has no key that signs tokens: RSA of 2,048 bits or more, EC on "
            "P-256, P-384 or P-521, Ed25519 or Ed448");
    return parsed;
}

base::Result<Token> verify_jwt(std::string_view token, const KeySet& keys, const TokenRules& rules,
                               base::TimestampMs now) {
    const QuietErrors quiet;
    if (token.size() > kMaxTokenBytes) return base::invalid("the token is longer than 512 KiB");
    const size_t first = token.find('.');
    const size_t second = first == std::string_view::npos ? first : token.find('.', first + 1);
    if (second == std::string_view::npos)
        return base::invalid("the token is no JSON Web Token: it has to have three parts");
    if (first > kMaxHeaderBytes) return base::invalid("the token's header is longer than 64 KiB");
    const auto header = decode_part(token.substr(0, first));
    const auto payload = decode_part(token.substr(first + 1, second - first - 1));
    const auto signature = decode_part(token.substr(second + 1));
    const Json head = header ? parsed_json(*header) : Json();
    if (!payload || !signature || !head.is_object())
        return base::invalid("the token is no JSON Web Token: a part of it is malformed");
    RETURN_IF_ERROR(check_signature(head, token.substr(0, second), *signature, keys));
    const Json claims = parsed_json(*payload);
    if (!claims.is_object()) return base::invalid("the token's claims are no JSON object");
    return check_claims(claims, rules, now);
}

}  // namespace identity
