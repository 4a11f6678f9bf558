#include "common/security/identity/login.h"

#include <algorithm>
#include <utility>

namespace identity {

namespace {

/// Limits how often a client may re-authenticate.
constexpr int64_t kMinReauthIntervalMs = 1000;

}  // namespace

Login::Handshake Login::begin(std::string_view mechanism, base::InstantMs now) {
    if (in_progress() ||
        (user_ && (!expires_at_ || now - authenticated_at_ < kMinReauthIntervalMs)))
        return Handshake::illegal_state;
    const auto known = rules_.mechanisms.find(mechanism);
    if (known == rules_.mechanisms.end()) return Handshake::unknown_mechanism;
    pending_mechanism_ = known->first;
    exchange_ = known->second();
    return Handshake::accepted;
}

base::Status Login::check_same_user(const AuthenticatedUser& authenticated) const {
    if (!user_ || (mechanism_ == pending_mechanism_ && user_->name == authenticated.name))
        return base::ok();
    return base::invalid("a connection can't change its user or its mechanism");
}

base::Result<Login::Response> Login::respond(std::string_view token, base::InstantMs now,
                                             base::TimestampMs wall) {
    if (!in_progress()) return base::precondition("a token without a SaslHandshake");
    ASSIGN_OR_RETURN(std::string reply, exchange_->respond(token));
    const auto authenticated = exchange_->authenticated_user();
    if (!authenticated) return Response{std::move(reply)};
    ASSIGN_OR_RETURN(Response last, accept(*authenticated, now, wall));
    last.token = std::move(reply);
    return last;
}

base::Result<Login::Response> Login::accept(const AuthenticatedUser& authenticated,
                                            base::InstantMs now, base::TimestampMs wall) {
    RETURN_IF_ERROR(check_same_user(authenticated));
    std::optional<int64_t> lifetime_ms;
    const auto max = rules_.max_session_ms.find(pending_mechanism_);
    if (max != rules_.max_session_ms.end() && max->second > 0) lifetime_ms = max->second;
    if (authenticated.until) {
        const int64_t left_ms = *authenticated.until - wall;
        if (left_ms <= 0) return base::invalid("the proof has expired");
        lifetime_ms = std::min(lifetime_ms.value_or(left_ms), left_ms);
    }
    exchange_.reset();
    mechanism_ = pending_mechanism_;
    user_ = authenticated;
    authenticated_at_ = now;
    expires_at_ = lifetime_ms ? std::optional(now + *lifetime_ms) : std::nullopt;
    return Response{"", lifetime_ms.value_or(0)};
}

bool Login::is_authenticated(base::InstantMs now) const {
    return user_ && !in_progress() && (!expires_at_ || now < *expires_at_);
}

}  // namespace identity
