#pragma once
#include <openssl/types.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"

/// JSON Web Tokens (RFC 7519) signed with a private key, using RS, PS or ES 256, 384 or 512, or
/// EdDSA. Unsigned tokens and tokens signed with a shared secret are always rejected.
namespace identity {

/// The public keys of an issuer: a JSON Web Key Set (RFC 7517).
class KeySet {
  public:
    /// Ignores keys of unsupported types, and fails if no key remains.
    static base::Result<KeySet> parse(std::string_view json);

    struct Key {
        std::string id;         // may be empty
        std::string algorithm;  // empty: any that suits the key type, such as RS256 for RSA
        std::string curve;      // empty: RSA; "OKP": Ed25519 or Ed448
        std::shared_ptr<EVP_PKEY> key;
    };
    const std::vector<Key>& keys() const { return keys_; }

  private:
    std::vector<Key> keys_;
};

/// The settings sasl.oauthbearer.*, with their defaults.
struct TokenRules {
    std::vector<std::string> audiences;  // empty: accept only tokens without an audience
    std::string issuer;                  // empty: any
    std::string subject_claim = "sub";
    std::string scope_claim = "scope";
    std::string groups_claim = {};  // empty: tokens give no groups
    base::TimestampMs clock_skew_ms = 30'000;
};

/// The claims of a verified token.
struct Token {
    std::string principal;
    /// The exp claim or, if that has already passed, the end of the allowed clock skew.
    base::TimestampMs expires = 0;
    std::vector<std::string> scopes;
    std::vector<std::string> groups = {};  // sorted, without "Group:"
};

/// Fails with kNotFound if the set has no key for the token; a newer set may have one. Any other
/// error is final. Errors never contain the token.
base::Result<Token> verify_jwt(std::string_view token, const KeySet&, const TokenRules&,
                               base::TimestampMs now);

}  // namespace identity
