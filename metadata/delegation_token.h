#pragma once
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "metadata/image.h"
#include "security/identity/crypto.h"

namespace metadata {

/// What the cluster keeps of a delegation token. Its secret is not stored: token_hmac() gives it.
/// Principals are texts such as "User:ann".
struct DelegationToken {
    std::string owner;      // who logs in with it
    std::string requester;  // who had it made
    std::string digest;     // of its secret: what it is found by
    std::vector<std::string> renewers;
    base::TimestampMs issued = 0;
    base::TimestampMs expires = 0;  // unless it is renewed
    base::TimestampMs ends = 0;     // whatever renews it

    /// The owner and the renewers decide how long it lasts.
    bool renewed_by(std::string_view principal) const {
        return owner == principal || std::ranges::find(renewers, principal) != renewers.end();
    }
    /// They and the requester see it.
    bool seen_by(std::string_view principal) const {
        return requester == principal || renewed_by(principal);
    }
    bool operator==(const DelegationToken&) const = default;
};

/// Of "User:ann": "User" and "ann".
inline std::pair<std::string, std::string> split_principal(const std::string& principal) {
    const size_t colon = principal.find(':');
    return {principal.substr(0, colon), principal.substr(colon + 1)};
}

/// delegation.token.secret.key; empty: this cluster has no delegation tokens.
inline std::string token_secret_key(const config::Configs& static_configs) {
    const auto found = static_configs.find("delegation.token.secret.key");
    return found == static_configs.end() ? std::string() : found->second;
}

/// Of a secret, from which that can't be had.
inline std::string token_digest(std::string_view hmac) {
    return identity::digest(identity::Hash::sha256, hmac);
}

/// The secret of the token with this id, which whoever has it shows.
inline std::string token_hmac(std::string_view secret_key, std::string_view id) {
    return identity::hmac(identity::Hash::sha512, secret_key, id);
}

}  // namespace metadata
