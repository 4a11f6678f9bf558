#pragma once
#include <map>
#include <optional>
#include <string>

#include "common/metadata/image.h"
#include "common/security/identity/mechanism.h"

namespace broker {

/// The SCRAM credentials of delegation tokens, for one mechanism. Used by one shard.
class Tokens {
  public:
    /// `secret_key`: delegation.token.secret.key; empty if tokens are disabled.
    Tokens(identity::Hash hash, std::string secret_key)
        : hash_(hash), secret_key_(std::move(secret_key)) {}

    /// Returns nullopt if there is no such token.
    std::optional<identity::ScramCredential> credential(const metadata::Image&,
                                                        const std::string& id);
    /// The user that the token authenticates.
    static std::optional<identity::AuthenticatedUser> owner(const metadata::Image&,
                                                            const std::string& id);

  private:
    identity::ScramCredential derive(const std::string& id) const;

    const identity::Hash hash_;
    const std::string secret_key_;
    /// Cached, since deriving a credential takes a millisecond or more.
    std::map<std::string, identity::ScramCredential> cache_;
};

}  // namespace broker
