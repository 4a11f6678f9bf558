#include "security/identity/login.h"

#include <algorithm>
#include <utility>

namespace identity {

namespace {

/// Limits how often a client may re-authenticate.
constexpr int64_t kShortestSessionMs = 1000;

}  // namespace

Login::Handshake Login::begin(std::string_view mechanism, base::InstantMs now) {
    if (under_way() || (who_ && (!ends_ || now - since_ < kShortestSessionMs)))
        return Handshake::illegal_state;
    const auto known = rules_.mechanisms.find(mechanism);
    if (known == rules_.mechanisms.end()) return Handshake::unknown_mechanism;
    wanted_ = known->first;
    exchange_ = known->second();
    return Handshake::accepted;
}

base::Status Login::check_same(const Proven& proven) const {
    if (!who_ || (mechanism_ == wanted_ && who_->name == proven.name)) return base::ok();
    return base::invalid("a connection can't change its user or its mechanism");
}

base::Result<Login::Answer> Login::answer(std::string_view token, base::InstantMs now,
                                          base::TimestampMs wall) {
    if (!under_way()) return base::precondition("a token without a SaslHandshake");
    ASSIGN_OR_RETURN(std::string told, exchange_->answer(token));
    const auto proven = exchange_->proven();
    if (!proven) return Answer{std::move(told)};
    ASSIGN_OR_RETURN(Answer last, accept(*proven, now, wall));
    last.token = std::move(told);
    return last;
}

base::Result<Login::Answer> Login::accept(const Proven& proven, base::InstantMs now,
                                          base::TimestampMs wall) {
    RETURN_IF_ERROR(check_same(proven));
    std::optional<int64_t> lifetime_ms;
    const auto max = rules_.max_session_ms.find(wanted_);
    if (max != rules_.max_session_ms.end() && max->second > 0) lifetime_ms = max->second;
    if (proven.until) {
        const int64_t left_ms = *proven.until - wall;
        if (left_ms <= 0) return base::invalid("the proof has expired");
        lifetime_ms = std::min(lifetime_ms.value_or(left_ms), left_ms);
    }
    exchange_.reset();
    mechanism_ = wanted_;
    who_ = proven;
    since_ = now;
    ends_ = lifetime_ms ? std::optional(now + *lifetime_ms) : std::nullopt;
    return Answer{"", lifetime_ms.value_or(0)};
}

bool Login::serves(base::InstantMs now) const {
    return who_ && !under_way() && (!ends_ || now < *ends_);
}

}  // namespace identity
