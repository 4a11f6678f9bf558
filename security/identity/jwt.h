#pragma once
#include <openssl/types.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "base/time.h"

/// JSON Web Tokens (RFC 7519) that are signed with a private key, by RS, PS or ES 256, 384 or 512,
/// or EdDSA. Those without a signature, or with one by a shared secret, are never taken.
namespace identity {

/// The public keys of an issuer: a JSON Web Key Set (RFC 7517).
class KeySet {
  public:
    /// Keys of kinds that no token here may be signed with are left out; none left is an error.
    static base::Result<KeySet> parse(std::string_view json);

    struct Key {
        std::string id;         // empty: it has none
        std::string algorithm;  // empty: any that fits its kind, as RS256 fits RSA
        std::string curve;      // empty: RSA; "OKP": Ed25519 or Ed448
        std::shared_ptr<EVP_PKEY> key;
    };
    const std::vector<Key>& keys() const { return keys_; }

  private:
    std::vector<Key> keys_;
};

/// The settings sasl.oauthbearer.*, with their defaults.
struct TokenRules {
    std::vector<std::string> audiences;  // empty: only tokens that name none
    std::string issuer;                  // empty: any
    std::string subject_claim = "sub";
    std::string scope_claim = "scope";
    std::string groups_claim = {};  // empty: tokens give no groups
    base::TimestampMs clock_skew_ms = 30'000;
};

/// What a token says that was verified.
struct Token {
    std::string principal;
    /// Its claim exp; if that has passed by this clock, the end of the allowed clock skew.
    base::TimestampMs expires = 0;
    std::vector<std::string> scopes;
    std::vector<std::string> groups = {};  // sorted, without "Group:"
};

/// kNotFound: the set has no key for it, and a newer one may. Any other error is final; no error
/// has the token in it.
base::Result<Token> verify_jwt(std::string_view token, const KeySet&, const TokenRules&,
                               base::TimestampMs now);

}  // namespace identity
