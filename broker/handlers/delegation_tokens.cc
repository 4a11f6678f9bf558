// Delegation tokens (KIP-48). The broker describes them from its image; the controller changes
// them.
#include <algorithm>
#include <string>
#include <tuple>

#include "broker/handlers/controlled.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/rights.h"
#include "common/kafka/messages/describe_delegation_token.h"
#include "common/metadata/delegation_token.h"

namespace broker::handlers {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

namespace {

/// Unauthenticated clients, whose traffic others may read, and token holders can't use these APIs.
std::optional<kafka::Error> token_api_error(const Call& call) {
    if (call.principal->authenticated && !call.principal->by_token) return std::nullopt;
    return kafka::Error{ErrorCode::delegation_token_request_not_allowed, {}};
}

bool matches_owners(const metadata::DelegationToken& token,
                    const kafka::DescribeDelegationTokenRequest& request) {
    return !request.owners || std::ranges::any_of(*request.owners, [&](const auto& one) {
        return token.is_visible_to(one.principal_type + ":" + one.principal_name);
    });
}

bool may_see_token(const Call& call, const std::string& id,
                   const metadata::DelegationToken& token) {
    constexpr auto token_right = kafka::right(ApiKey::describe_delegation_token,
                                              Operation::describe, ResourceType::delegation_token);
    constexpr auto owner_right = kafka::right(ApiKey::describe_delegation_token,
                                              Operation::describe_tokens, ResourceType::user);
    return token.is_visible_to(call.principal->name) || is_authorized(call, token_right, id) ||
           is_authorized(call, owner_right, token.owner);
}

kafka::DescribeDelegationTokenResponse::DescribedDelegationToken described_token(
    const std::string& id, const metadata::DelegationToken& token, const std::string& secret_key) {
    kafka::DescribeDelegationTokenResponse::DescribedDelegationToken out;
    std::tie(out.principal_type, out.principal_name) = metadata::split_principal(token.owner);
    std::tie(out.token_requester_principal_type, out.token_requester_principal_name) =
        metadata::split_principal(token.requester);
    out.issue_timestamp = token.issue_time;
    out.expiry_timestamp = token.expiry_time;
    out.max_timestamp = token.max_time;
    out.token_id = id;
    const std::string hmac = metadata::token_hmac(secret_key, id);
    const base::View bytes = base::as_bytes(hmac);
    out.hmac.assign(bytes.begin(), bytes.end());
    for (const auto& renewer : token.renewers) {
        auto [type, name] = metadata::split_principal(renewer);
        out.renewers.push_back({std::move(type), std::move(name)});
    }
    return out;
}

}  // namespace

void create_delegation_token(CallPtr call, kafka::CreateDelegationTokenRequest request,
                             Reply<kafka::CreateDelegationTokenResponse> reply) {
    // A token carries no groups, so it would evade the ACLs that deny something to the user's
    // groups.
    if (token_api_error(*call) || !call->principal->groups.empty())
        return reply(refused(request, {ErrorCode::delegation_token_request_not_allowed, {}}));
    BrokerCheck check(*call);
    const auto denial = controller::why_unauthorized(check, request);
    forward_unless_denied(call, std::move(request), std::move(reply), denial);
}

void renew_delegation_token(CallPtr call, kafka::RenewDelegationTokenRequest request,
                            Reply<kafka::RenewDelegationTokenResponse> reply) {
    forward_unless_denied(call, std::move(request), std::move(reply), token_api_error(*call));
}

void expire_delegation_token(CallPtr call, kafka::ExpireDelegationTokenRequest request,
                             Reply<kafka::ExpireDelegationTokenResponse> reply) {
    forward_unless_denied(call, std::move(request), std::move(reply), token_api_error(*call));
}

void describe_delegation_token(CallPtr call, kafka::DescribeDelegationTokenRequest request,
                               Reply<kafka::DescribeDelegationTokenResponse> reply) {
    kafka::DescribeDelegationTokenResponse response;
    const auto secret_key = metadata::token_secret_key(call->services.settings.static_configs);
    if (const auto denial = token_api_error(*call)) response.error_code = denial->code;
    else if (secret_key.empty()) response.error_code = ErrorCode::delegation_token_auth_disabled;
    if (response.error_code != ErrorCode::none) return reply(response);
    for (const auto& [id, token] : call->local.image->delegation_tokens())
        if (matches_owners(*token, request) && may_see_token(*call, id, *token))
            response.tokens.push_back(described_token(id, *token, secret_key));
    reply(response);
}

}  // namespace broker::handlers
