// Fuzzes the parsers of common/security/identity/. The first byte selects what the rest is: k a key
// store, s a SCRAM login, b an OAUTHBEARER login, w a key set and a token, c the claims of a signed
// token, r mapping rules and a subject, j JAAS text, p a PLAIN login. Newlines separate multiple
// parts. Input must be rejected with a message or give a consistent result, and no login may
// succeed without a secret.
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "common/security/identity/bearer.h"
#include "common/security/identity/jaas.h"
#include "common/security/identity/jwt.h"
#include "common/security/identity/keys.h"
#include "common/security/identity/plain.h"
#include "common/security/identity/principal_rules.h"
#include "common/security/identity/scram.h"

namespace {

constexpr base::TimestampMs kNow = 1'798'000'000'000;

std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

template <class T>
bool succeeded(const base::Result<T>& result) {
    CHECK(result.ok() || !result.status().message().empty());
    return result.ok();
}

void read_keys(std::string_view bytes) {
    const identity::KeyText text{"here", std::string(bytes)};
    const auto own = identity::read_identity({&text, 1}, {"store-secret", "key-secret"}, kNow);
    CHECK(!succeeded(own) || (!own->chain.empty() && !identity::to_pem(*own->key).empty()));
    for (const std::optional<std::string>& password :
         {std::optional<std::string>(), {"store-secret"}}) {
        const auto trusted = identity::read_trusted(text, password, kNow);
        CHECK(!succeeded(trusted) || (!trusted->empty() && !identity::to_pem(*trusted).empty()));
    }
}

void log_in_by_scram(std::string_view messages) {
    identity::ScramServer server(identity::Hash::sha256, "nonce", "secret",
                                 [](const identity::ScramName&) {
                                     return identity::ScramCredential{"salt", std::string(32, 'a'),
                                                                      std::string(32, 'b'), 4096};
                                 });
    succeeded(server.respond(take_line(messages)));
    succeeded(server.respond(messages));
    CHECK(!server.done());
    identity::ScramClient client(identity::Hash::sha256, {"anna"}, "secret", "nonce");
    succeeded(client.prove(messages));
    CHECK(!client.check(messages).ok());
}

void log_in_by_token(std::string_view message) {
    identity::BearerServer server([](std::string_view token) {
        return identity::Token{std::string(token), 0, {}};
    });
    succeeded(server.respond(message));
    CHECK(!server.done() || !server.token().principal.empty());
}

void verify_token(std::string_view lines) {
    const auto keys = identity::KeySet::parse(take_line(lines));
    if (succeeded(keys)) succeeded(identity::verify_jwt(lines, *keys, {}, kNow));
}

unsigned char* octets_of(std::string& s) { return reinterpret_cast<unsigned char*>(s.data()); }

/// Signs the claims, since the fuzzer can't produce a valid signature.
class Issuer {
  public:
    Issuer() : key_(EVP_RSA_gen(2048)) {
        BIGNUM* modulus = nullptr;
        CHECK(EVP_PKEY_get_bn_param(key_.get(), OSSL_PKEY_PARAM_RSA_N, &modulus) == 1);
        std::string bytes(static_cast<size_t>(BN_num_bytes(modulus)), '\0');
        BN_bn2bin(modulus, octets_of(bytes));
        BN_free(modulus);
        keys_ = identity::KeySet::parse(R"({"keys":[{"kty":"RSA","e":"AQAB","n":")" +
                                        absl::WebSafeBase64Escape(bytes) + "\"}]}")
                    .value();
    }
    const identity::KeySet& keys() const { return keys_; }

    std::string token(std::string_view claims) const {
        const std::string text = absl::WebSafeBase64Escape(R"({"alg":"RS256"})") + "." +
                                 absl::WebSafeBase64Escape({claims.data(), claims.size()});
        std::string signature(256, '\0');
        size_t size = signature.size();
        EVP_MD_CTX* const context = EVP_MD_CTX_new();
        CHECK(EVP_DigestSignInit(context, nullptr, EVP_sha256(), nullptr, key_.get()) == 1);
        CHECK(EVP_DigestSign(context, octets_of(signature), &size,
                             reinterpret_cast<const unsigned char*>(text.data()),
                             text.size()) == 1);
        EVP_MD_CTX_free(context);
        return text + "." + absl::WebSafeBase64Escape(signature);
    }

  private:
    identity::PrivateKey key_;
    identity::KeySet keys_;
};

void read_claims(std::string_view claims) {
    static const Issuer issuer;
    const auto token = identity::verify_jwt(issuer.token(claims), issuer.keys(), {}, kNow);
    if (!succeeded(token)) return;
    CHECK(!token->principal.empty() && token->expires > kNow - 30'000);
}

void map_principal(std::string_view lines) {
    const auto rules = identity::PrincipalRules::parse(take_line(lines));
    if (succeeded(rules)) rules->apply(std::string(lines));
}

void read_jaas(std::string_view text) {
    const auto login = identity::parse_jaas(text);
    if (!succeeded(login)) return;
    std::string written = "M required ";
    for (const auto& [option, value] : login->options)
        written += identity::to_jaas(option, value) + " ";
    const auto again = identity::parse_jaas(written + ";");
    CHECK(again.ok()) << again.status();
    CHECK(again->options == login->options);
}

void log_in_by_password(std::string_view message) {
    const auto login = identity::parse_plain(message);
    if (!succeeded(login)) return;
    CHECK(!login->user.empty());
    CHECK(!identity::has_password({"M", {{"username", "anna"}}}, *login));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    if (size == 0) return 0;
    const std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1);
    switch (data[0]) {
        case 'k':
            read_keys(rest);
            break;
        case 's':
            log_in_by_scram(rest);
            break;
        case 'b':
            log_in_by_token(rest);
            break;
        case 'w':
            verify_token(rest);
            break;
        case 'c':
            read_claims(rest);
            break;
        case 'r':
            map_principal(rest);
            break;
        case 'j':
            read_jaas(rest);
            break;
        case 'p':
            log_in_by_password(rest);
            break;
        default:
            break;
    }
    return 0;
}
