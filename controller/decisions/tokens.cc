#include "controller/decisions/tokens.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/bytes.h"
#include "common/metadata/delegation_token.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"

namespace controller {

namespace {

using base::TimestampMs;
using kafka::Error;
using kafka::ErrorCode;
using metadata::DelegationToken;

constexpr std::string_view kUser = "User";

ErrorCode token_support_error(const State& state) {
    if (metadata::token_secret_key(state.static_configs).empty())
        return ErrorCode::delegation_token_auth_disabled;
    if (!metadata::tokens_served(state.image)) return ErrorCode::unsupported_version;
    return ErrorCode::none;
}

/// `now` plus `period_ms`, which must not be negative. Saturates on overflow.
TimestampMs timestamp_after(TimestampMs now, int64_t period_ms) {
    return period_ms > INT64_MAX - now ? INT64_MAX : now + period_ms;
}

/// The requested period, capped by the option. The option's value if none was requested.
int64_t allowed_period(const State& state, const char* option, int64_t requested_ms) {
    const int64_t max_ms = state.configs().broker_int(option);
    return requested_ms > 0 ? std::min(requested_ms, max_ms) : max_ms;
}
int64_t lifetime(const State& state, int64_t requested_ms) {
    return allowed_period(state, "delegation.token.max.lifetime.ms", requested_ms);
}
int64_t time_to_expiry(const State& state, int64_t requested_ms) {
    return allowed_period(state, "delegation.token.expiry.time.ms", requested_ms);
}

bool has_expired(const DelegationToken& token, TimestampMs now) { return token.expiry_time <= now; }

std::string principal_of(std::string_view type, std::string_view name) {
    return std::string(type) + ":" + std::string(name);
}

size_t tokens_of(const metadata::Image& image, const std::string& owner) {
    size_t count = 0;
    for (const auto& [id, token] : image.delegation_tokens()) count += token->owner == owner;
    return count;
}

/// Whether the token is within the limits on name size and on tokens per owner.
bool is_within_limits(const metadata::Image& image, const DelegationToken& token) {
    size_t bytes = token.owner.size() + token.requester.size();
    for (const auto& renewer : token.renewers) bytes += renewer.size();
    return bytes <= max_token_name_bytes && tokens_of(image, token.owner) < max_tokens_per_owner;
}

struct OwnedToken {
    std::string id;
    DelegationToken token;
};

/// The token with this HMAC, if the caller may change its expiry.
kafka::Outcome<OwnedToken> find_renewable(const TokenCaller& caller, const State& state,
                                          base::View hmac) {
    if (const auto code = token_support_error(state); code != ErrorCode::none)
        return Error{code, {}};
    const auto secret = base::as_text(hmac);
    const auto* id = state.image.token_ids().find(metadata::token_digest(secret));
    // Tokens created with another secret key are no longer valid.
    if (id == nullptr ||
        metadata::token_hmac(metadata::token_secret_key(state.static_configs), *id) != secret)
        return Error{ErrorCode::delegation_token_not_found, {}};
    const auto& token = **state.image.delegation_tokens().find(*id);
    if (!token.can_be_renewed_by(caller.principal))
        return Error{ErrorCode::delegation_token_owner_mismatch, {}};
    return OwnedToken{*id, token};
}

template <class Response>
Decision<Response> token_refused(ErrorCode code) {
    Decision<Response> d;
    d.response.error_code = code;
    return d;
}

/// Sets the token to expire `period_ms` after `now`, but not after its max lifetime.
template <class Response>
Decision<Response> expire_after(int64_t period_ms, TimestampMs now, OwnedToken owned) {
    if (has_expired(owned.token, now))
        return token_refused<Response>(ErrorCode::delegation_token_expired);
    Decision<Response> d;
    owned.token.expiry_time = std::min(owned.token.max_time, timestamp_after(now, period_ms));
    d.response.expiry_timestamp_ms = owned.token.expiry_time;
    d.records.push_back(metadata::token_record(owned.id, owned.token));
    return d;
}

}  // namespace

Decision<kafka::CreateDelegationTokenResponse> create_token(
    const State& state, const kafka::CreateDelegationTokenRequest& request,
    const TokenCaller& caller, const base::Uuid& id) {
    Decision<kafka::CreateDelegationTokenResponse> d;
    auto& out = d.response;
    DelegationToken token{.owner = caller.principal, .requester = caller.principal};
    const auto [caller_type, caller_name] = metadata::split_principal(caller.principal);
    out.principal_type = out.token_requester_principal_type = caller_type;
    out.principal_name = out.token_requester_principal_name = caller_name;
    if (!request.owner_principal_name.value_or("").empty()) {
        out.principal_type = request.owner_principal_type.value_or("");
        out.principal_name = *request.owner_principal_name;
        token.owner = principal_of(out.principal_type, out.principal_name);
    }
    bool only_users = out.principal_type == kUser;
    for (const auto& renewer : request.renewers) {
        only_users &= renewer.principal_type == kUser;
        token.renewers.push_back(principal_of(renewer.principal_type, renewer.principal_name));
    }
    out.error_code = token_support_error(state);
    if (out.error_code == ErrorCode::none && !only_users)
        out.error_code = ErrorCode::invalid_principal_type;
    if (out.error_code == ErrorCode::none && !is_within_limits(state.image, token))
        out.error_code = ErrorCode::policy_violation;
    if (out.error_code != ErrorCode::none) return d;

    token.issue_time = caller.now;
    token.max_time = timestamp_after(caller.now, lifetime(state, request.max_lifetime_ms));
    token.expiry_time =
        std::min(token.max_time, timestamp_after(caller.now, time_to_expiry(state, 0)));
    out.issue_timestamp_ms = token.issue_time;
    out.expiry_timestamp_ms = token.expiry_time;
    out.max_timestamp_ms = token.max_time;
    out.token_id = id.to_string();
    const std::string hmac =
        metadata::token_hmac(metadata::token_secret_key(state.static_configs), out.token_id);
    token.digest = metadata::token_digest(hmac);
    const base::View bytes = base::as_bytes(hmac);
    out.hmac.assign(bytes.begin(), bytes.end());
    d.records.push_back(metadata::token_record(out.token_id, token));
    return d;
}

Decision<kafka::RenewDelegationTokenResponse> renew_token(
    const State& state, const kafka::RenewDelegationTokenRequest& request,
    const TokenCaller& caller) {
    using Response = kafka::RenewDelegationTokenResponse;
    auto owned = find_renewable(caller, state, request.hmac);
    if (!owned) return token_refused<Response>(owned.error().code);
    return expire_after<Response>(time_to_expiry(state, request.renew_period_ms), caller.now,
                                  *std::move(owned));
}

Decision<kafka::ExpireDelegationTokenResponse> expire_token(
    const State& state, const kafka::ExpireDelegationTokenRequest& request,
    const TokenCaller& caller) {
    using Response = kafka::ExpireDelegationTokenResponse;
    auto owned = find_renewable(caller, state, request.hmac);
    if (!owned) return token_refused<Response>(owned.error().code);
    if (request.expiry_time_period_ms >= 0)
        return expire_after<Response>(request.expiry_time_period_ms, caller.now, *std::move(owned));
    Decision<Response> d;
    d.response.expiry_timestamp_ms = caller.now;
    d.records.push_back(metadata::token_record(owned->id, std::nullopt));
    return d;
}

Records remove_expired_tokens(const State& state, TimestampMs now, size_t limit) {
    Records records;
    for (const auto& [id, token] : state.image.delegation_tokens()) {
        if (records.size() == limit) break;
        if (has_expired(*token, now)) records.push_back(metadata::token_record(id, std::nullopt));
    }
    return records;
}

}  // namespace controller
