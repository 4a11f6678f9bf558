#pragma once
#include <cstddef>
#include <string>

#include "common/base/time.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "controller/decisions/decision.h"

/// Delegation tokens (KIP-48). Requests fail with `delegation_token_auth_disabled` without
/// delegation.token.secret.key, and with `unsupported_version` below metadata.version 5.
namespace controller {

/// Limits the tokens per owner, so that a client cannot exhaust the memory of all nodes.
inline constexpr size_t max_tokens_per_owner = 10'000;
/// Limits the total size of the principal names in a token, for the same reason.
inline constexpr size_t max_token_name_bytes = 4096;

/// The principal that sent a token request, and the time of the request.
struct TokenCaller {
    std::string principal;  // "User:ann"
    base::TimestampMs now = 0;
};

/// Creates a token for the caller, or for the owner named in the request; that must have been
/// authorized already. `id` must be unused. Fails with `invalid_principal_type` if the owner or a
/// renewer is not a user, and with `policy_violation` if the owner has too many tokens or the names
/// are too long.
Decision<kafka::CreateDelegationTokenResponse> create_token(
    const State&, const kafka::CreateDelegationTokenRequest&, const TokenCaller&,
    const base::Uuid& id);

/// Fails with `delegation_token_not_found` if no token has this HMAC,
/// `delegation_token_owner_mismatch` if the caller is neither owner nor renewer, or
/// `delegation_token_expired`.
Decision<kafka::RenewDelegationTokenResponse> renew_token(const State&,
                                                          const kafka::RenewDelegationTokenRequest&,
                                                          const TokenCaller&);
/// Fails like renew_token(), except that an expired token can still be deleted.
Decision<kafka::ExpireDelegationTokenResponse> expire_token(
    const State&, const kafka::ExpireDelegationTokenRequest&, const TokenCaller&);

/// Removes up to `limit` expired tokens.
Records remove_expired_tokens(const State&, base::TimestampMs now, size_t limit);

}  // namespace controller
