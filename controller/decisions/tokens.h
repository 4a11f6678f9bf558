#pragma once
#include <cstddef>
#include <string>

#include "base/time.h"
#include "controller/decisions/decision.h"
#include "kafka/messages/create_delegation_token.h"
#include "kafka/messages/expire_delegation_token.h"
#include "kafka/messages/renew_delegation_token.h"

/// Delegation tokens (KIP-48). Without delegation.token.secret.key there are none (61), and below
/// metadata.version 5 neither (35).
namespace controller {

/// Of one owner, so that nobody fills the memory of all nodes.
inline constexpr size_t kMostTokens = 10'000;
/// Of the names in one token, for the same reason.
inline constexpr size_t kMostNameBytes = 4096;

/// Who asks, and when.
struct Asker {
    std::string principal;  // "User:ann"
    base::TimestampMs now = 0;
};

/// A token of the asker, or of the owner that it names: whether it may is for the caller to know.
/// `id` is new. 67: an owner or a renewer that is no user. 44: the owner has too many, or the names
/// are too long.
Decision<kafka::CreateDelegationTokenResponse> create_token(
    const State&, const kafka::CreateDelegationTokenRequest&, const Asker&, const base::Uuid& id);

/// 62: nobody has this secret. 63: the asker is neither owner nor renewer. 66: it has expired.
Decision<kafka::RenewDelegationTokenResponse> renew_token(const State&,
                                                          const kafka::RenewDelegationTokenRequest&,
                                                          const Asker&);
/// The same; one that has expired may still be deleted.
Decision<kafka::ExpireDelegationTokenResponse> expire_token(
    const State&, const kafka::ExpireDelegationTokenRequest&, const Asker&);

/// Removes tokens that have expired: so many at most.
Records remove_expired_tokens(const State&, base::TimestampMs now, size_t most);

}  // namespace controller
