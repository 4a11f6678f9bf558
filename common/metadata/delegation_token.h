#pragma once
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/image.h"
#include "common/security/identity/crypto.h"

namespace metadata {

/// The stored part of a delegation token. Its secret is not stored, but derived by token_hmac().
/// Principals have the form "User:ann".
struct DelegationToken {
    std::string owner;      // the principal that the token authenticates
    std::string requester;  // the principal that created it
    std::string digest;     // of its secret; the lookup key
    std::vector<std::string> renewers;
    base::TimestampMs issue_time = 0;
    base::TimestampMs expiry_time = 0;  // extended by renewals
    base::TimestampMs max_time = 0;     // no renewal extends it past this

    /// The owner and the renewers may renew or expire the token.
    bool can_be_renewed_by(std::string_view principal) const {
        return owner == principal || std::ranges::find(renewers, principal) != renewers.end();
    }
    /// The owner, the renewers and the requester may describe the token.
    bool is_visible_to(std::string_view principal) const {
        return requester == principal || can_be_renewed_by(principal);
    }
    bool operator==(const DelegationToken&) const = default;
};

/// Splits "User:ann" into "User" and "ann".
inline std::pair<std::string, std::string> split_principal(const std::string& principal) {
    const size_t colon = principal.find(':');
    return {principal.substr(0, colon), principal.substr(colon + 1)};
}

/// The value of delegation.token.secret.key; empty if delegation tokens are disabled.
inline std::string token_secret_key(const config::Configs& static_configs) {
    const auto found = static_configs.find("delegation.token.secret.key");
    return found == static_configs.end() ? std::string() : found->second;
}

/// A one-way digest of a token's secret.
inline std::string token_digest(std::string_view hmac) {
    return identity::digest(identity::Hash::sha256, hmac);
}

/// The secret that holders of the token with this id authenticate with.
inline std::string token_hmac(std::string_view secret_key, std::string_view id) {
    return identity::hmac(identity::Hash::sha512, secret_key, id);
}

}  // namespace metadata
