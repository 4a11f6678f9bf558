#include "cli/cluster/tokens.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/describe_delegation_token.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "common/metadata/delegation_token.h"
#include "common/security/identity/crypto.h"

namespace cli {
namespace {

using kafka::ErrorCode;

std::string join_principal(const std::string& type, const std::string& name) {
    return type + ":" + name;
}

/// Advice for the operator; empty if the error's name is enough.
std::string remedy_of(ErrorCode code) {
    switch (code) {
        case ErrorCode::delegation_token_auth_disabled:
            return "Set delegation.token.secret.key on all nodes, to the same value.";
        case ErrorCode::delegation_token_request_not_allowed:
            return "Log in as a user, over SASL or by a certificate, and not with a token.";
        case ErrorCode::unsupported_version:
            return "Once every node runs this version: moldau cluster features upgrade";
        case ErrorCode::delegation_token_authorization_failed:
            return "To allow it: moldau acl allow USER --operation create-tokens "
                   "--user-principal OWNER";
        case ErrorCode::policy_violation:
            return "A user has at most 10,000 tokens, and each has room for 4 KiB of names.";
        default:
            return "";
    }
}

/// Sends a delegation token request, and adds advice to its error.
template <class Response, class Request>
base::Result<Response> send_token_request(KafkaClient& client, const Request& request,
                                          const std::string& context) {
    ASSIGN_OR_RETURN(Response response, client.call<Response>(request));
    if (response.error_code == ErrorCode::none) return response;
    const std::string remedy = remedy_of(response.error_code);
    const base::Status failed = failure(response.error_code, std::nullopt, context);
    return remedy.empty() ? failed
                          : absl::Status(failed.code(), base::message(failed) + "\n" + remedy);
}

base::Bytes hmac_of(const DelegationToken& token) {
    const std::string text = identity::from_base64(token.secret).value_or("");
    const base::View bytes = base::as_bytes(text);
    return {bytes.begin(), bytes.end()};
}

std::string secret_of(const base::Bytes& hmac) {
    return absl::Base64Escape({reinterpret_cast<const char*>(hmac.data()), hmac.size()});
}

}  // namespace

base::Result<DelegationToken> create_token(KafkaClient& client, const std::string& owner,
                                           const std::vector<std::string>& renewers,
                                           int64_t lifetime_ms) {
    kafka::CreateDelegationTokenRequest request;
    request.max_lifetime_ms = lifetime_ms;
    if (!owner.empty())
        std::tie(request.owner_principal_type, request.owner_principal_name) =
            metadata::split_principal(owner);
    for (const std::string& renewer : renewers) {
        auto [type, name] = metadata::split_principal(renewer);
        request.renewers.push_back({std::move(type), std::move(name)});
    }
    ASSIGN_OR_RETURN(const auto response, send_token_request<kafka::CreateDelegationTokenResponse>(
                                              client, request, "can't create a token"));
    return DelegationToken{
        .id = response.token_id,
        .secret = secret_of(response.hmac),
        .owner = join_principal(response.principal_type, response.principal_name),
        .requester = join_principal(response.token_requester_principal_type,
                                    response.token_requester_principal_name),
        .renewers = renewers,
        .issued = response.issue_timestamp_ms,
        .expires = response.expiry_timestamp_ms,
        .max_expiry = response.max_timestamp_ms};
}

base::Result<std::vector<DelegationToken>> find_tokens(KafkaClient& client,
                                                       const std::string& owner) {
    kafka::DescribeDelegationTokenRequest request;
    if (owner.empty()) {
        request.owners.reset();
    } else {
        auto [type, name] = metadata::split_principal(owner);
        request.owners->push_back({std::move(type), std::move(name)});
    }
    ASSIGN_OR_RETURN(const auto response,
                     send_token_request<kafka::DescribeDelegationTokenResponse>(
                         client, request, "can't list tokens"));
    std::vector<DelegationToken> out;
    for (const auto& token : response.tokens) {
        auto& entry = out.emplace_back(
            DelegationToken{.id = token.token_id,
                            .secret = secret_of(token.hmac),
                            .owner = join_principal(token.principal_type, token.principal_name),
                            .requester = join_principal(token.token_requester_principal_type,
                                                        token.token_requester_principal_name),
                            .renewers = {},
                            .issued = token.issue_timestamp,
                            .expires = token.expiry_timestamp,
                            .max_expiry = token.max_timestamp});
        for (const auto& renewer : token.renewers)
            entry.renewers.push_back(
                join_principal(renewer.principal_type, renewer.principal_name));
    }
    std::ranges::sort(out, {}, &DelegationToken::id);
    return out;
}

base::Result<base::TimestampMs> renew_token(KafkaClient& client, const DelegationToken& token,
                                            int64_t period_ms) {
    ASSIGN_OR_RETURN(const auto response,
                     send_token_request<kafka::RenewDelegationTokenResponse>(
                         client, kafka::RenewDelegationTokenRequest{hmac_of(token), period_ms},
                         "can't renew token " + token.id));
    return response.expiry_timestamp_ms;
}

base::Result<base::TimestampMs> expire_token(KafkaClient& client, const DelegationToken& token,
                                             int64_t period_ms) {
    ASSIGN_OR_RETURN(const auto response,
                     send_token_request<kafka::ExpireDelegationTokenResponse>(
                         client, kafka::ExpireDelegationTokenRequest{hmac_of(token), period_ms},
                         "can't expire token " + token.id));
    return response.expiry_timestamp_ms;
}

}  // namespace cli
