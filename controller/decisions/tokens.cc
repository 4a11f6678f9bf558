#include "controller/decisions/tokens.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "metadata/delegation_token.h"
#include "metadata/features.h"
#include "metadata/records.h"

namespace controller {

namespace {

using base::TimestampMs;
using kafka::Error;
using kafka::ErrorCode;
using metadata::DelegationToken;

constexpr std::string_view kUser = "User";

ErrorCode why_no_tokens(const State& state) {
    if (metadata::token_secret_key(state.static_configs).empty())
        return ErrorCode::delegation_token_auth_disabled;
    if (!metadata::tokens_served(state.image)) return ErrorCode::unsupported_version;
    return ErrorCode::none;
}

/// `period_ms` is not negative. What is too far away for a timestamp is the last there is.
TimestampMs moment_after(TimestampMs now, int64_t period_ms) {
    return period_ms > INT64_MAX - now ? INT64_MAX : now + period_ms;
}

/// What was asked for, or else as much as the option says, and never more.
int64_t allowed_period(const State& state, const char* option, int64_t asked_ms) {
    const int64_t most_ms = state.configs().broker_int(option);
    return asked_ms > 0 ? std::min(asked_ms, most_ms) : most_ms;
}
int64_t lifetime(const State& state, int64_t asked_ms) {
    return allowed_period(state, "delegation.token.max.lifetime.ms", asked_ms);
}
int64_t time_to_expiry(const State& state, int64_t asked_ms) {
    return allowed_period(state, "delegation.token.expiry.time.ms", asked_ms);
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

/// Whether all nodes can keep it beside those that its owner has.
bool has_room(const metadata::Image& image, const DelegationToken& token) {
    size_t bytes = token.owner.size() + token.requester.size();
    for (const auto& renewer : token.renewers) bytes += renewer.size();
    return bytes <= kMostNameBytes && tokens_of(image, token.owner) < kMostTokens;
}

struct HeldToken {
    std::string id;
    DelegationToken token;
};

/// The token with this secret, if the asker may decide how long it lasts.
kafka::Outcome<HeldToken> held_by(const Asker& asker, const State& state, base::View hmac) {
    if (const auto code = why_no_tokens(state); code != ErrorCode::none) return Error{code, {}};
    const auto secret = base::as_text(hmac);
    const auto* id = state.image.token_ids().find(metadata::token_digest(secret));
    // Those made with another key hold no more.
    if (id == nullptr ||
        metadata::token_hmac(metadata::token_secret_key(state.static_configs), *id) != secret)
        return Error{ErrorCode::delegation_token_not_found, {}};
    const auto& token = **state.image.delegation_tokens().find(*id);
    if (!token.can_be_renewed_by(asker.principal))
        return Error{ErrorCode::delegation_token_owner_mismatch, {}};
    return HeldToken{*id, token};
}

template <class Response>
Decision<Response> token_refused(ErrorCode code) {
    Decision<Response> d;
    d.response.error_code = code;
    return d;
}

/// The token expires so long after `now`, or when it ends for good.
template <class Response>
Decision<Response> expire_after(int64_t period_ms, TimestampMs now, HeldToken held) {
    if (has_expired(held.token, now))
        return token_refused<Response>(ErrorCode::delegation_token_expired);
    Decision<Response> d;
    held.token.expiry_time = std::min(held.token.max_time, moment_after(now, period_ms));
    d.response.expiry_timestamp_ms = held.token.expiry_time;
    d.records.push_back(metadata::token_record(held.id, held.token));
    return d;
}

}  // namespace

Decision<kafka::CreateDelegationTokenResponse> create_token(
    const State& state, const kafka::CreateDelegationTokenRequest& request, const Asker& asker,
    const base::Uuid& id) {
    Decision<kafka::CreateDelegationTokenResponse> d;
    auto& out = d.response;
    DelegationToken token{.owner = asker.principal, .requester = asker.principal};
    const auto [asker_type, asker_name] = metadata::split_principal(asker.principal);
    out.principal_type = out.token_requester_principal_type = asker_type;
    out.principal_name = out.token_requester_principal_name = asker_name;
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
    out.error_code = why_no_tokens(state);
    if (out.error_code == ErrorCode::none && !only_users)
        out.error_code = ErrorCode::invalid_principal_type;
    if (out.error_code == ErrorCode::none && !has_room(state.image, token))
        out.error_code = ErrorCode::policy_violation;
    if (out.error_code != ErrorCode::none) return d;

    token.issue_time = asker.now;
    token.max_time = moment_after(asker.now, lifetime(state, request.max_lifetime_ms));
    token.expiry_time = std::min(token.max_time, moment_after(asker.now, time_to_expiry(state, 0)));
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
    const State& state, const kafka::RenewDelegationTokenRequest& request, const Asker& asker) {
    using Response = kafka::RenewDelegationTokenResponse;
    auto held = held_by(asker, state, request.hmac);
    if (!held) return token_refused<Response>(held.error().code);
    return expire_after<Response>(time_to_expiry(state, request.renew_period_ms), asker.now,
                                  *std::move(held));
}

Decision<kafka::ExpireDelegationTokenResponse> expire_token(
    const State& state, const kafka::ExpireDelegationTokenRequest& request, const Asker& asker) {
    using Response = kafka::ExpireDelegationTokenResponse;
    auto held = held_by(asker, state, request.hmac);
    if (!held) return token_refused<Response>(held.error().code);
    if (request.expiry_time_period_ms >= 0)
        return expire_after<Response>(request.expiry_time_period_ms, asker.now, *std::move(held));
    Decision<Response> d;
    d.response.expiry_timestamp_ms = asker.now;
    d.records.push_back(metadata::token_record(held->id, std::nullopt));
    return d;
}

Records remove_expired_tokens(const State& state, TimestampMs now, size_t most) {
    Records records;
    for (const auto& [id, token] : state.image.delegation_tokens()) {
        if (records.size() == most) break;
        if (has_expired(*token, now)) records.push_back(metadata::token_record(id, std::nullopt));
    }
    return records;
}

}  // namespace controller
