#include "broker/requests/client_login.h"

#include <utility>

#include "broker/requests/auditing.h"
#include "metadata/delegation_token.h"
#include "metadata/scram_user.h"
#include "security/identity/plain.h"
#include "security/identity/scram_text.h"
#include "spdlog/spdlog.h"

namespace broker {

using kafka::ApiKey;
using kafka::ErrorCode;

namespace {

Who who_is(const identity::AuthenticatedUser& proven) {
    Who who{.principal = "User:" + proven.name, .by_token = !proven.token.empty(), .known = true};
    for (const auto& group : proven.groups) who.groups.push_back("Group:" + group);
    return who;
}

/// A user may be deleted, or get another password, while its password waits to be checked.
bool same_credentials(const Passwords::Users& before, const Passwords::Users& now,
                      const std::string& name) {
    const auto* checked = before.find(name);
    const auto* current = now.find(name);
    return checked != nullptr && current != nullptr && **checked == **current;
}

}  // namespace

ClientLogin::ClientLogin(Local& local, const identity::LoginRules& rules, Passwords& passwords,
                         std::string listener, std::string address)
    : local_(local),
      rules_(rules),
      passwords_(passwords),
      listener_(std::move(listener)),
      address_(std::move(address)),
      login_(rules) {}

bool ClientLogin::admits(ApiKey api) {
    if (failed_) return false;
    if (api == ApiKey::sasl_handshake || api == ApiKey::sasl_authenticate) return true;
    if (login_.is_authenticated(io::monotonic_clock())) return true;
    if (who_ && !login_.in_progress()) ++local_.counters.logins.expired;
    return !who_ && api == ApiKey::api_versions && !std::exchange(asked_versions_, true);
}

ErrorCode ClientLogin::begin(const std::string& mechanism, bool headless) {
    switch (login_.begin(mechanism, io::monotonic_clock())) {
        case identity::Login::Handshake::accepted:
            mechanism_ = mechanism;
            headless_ = headless;
            return ErrorCode::none;
        case identity::Login::Handshake::unknown_mechanism:
            fail(base::invalid("the listener has no such mechanism"));
            return ErrorCode::unsupported_sasl_mechanism;
        case identity::Login::Handshake::illegal_state:
            break;
    }
    return ErrorCode::illegal_sasl_state;
}

void ClientLogin::take(std::string_view token, base::Function<void(Outcome)> done) {
    note_claimed_user(token);
    auto deferred = login_.deferred(token);
    if (!deferred)
        return done(conclude(login_.respond(token, io::monotonic_clock(), io::wall_clock())));
    checked_ = std::move(done);
    check_password(*std::move(deferred));
}

void ClientLogin::check_password(identity::PlainLogin login) {
    const auto& users = local_.image->scram_users();
    // Only a weak pointer crosses shards: the connection is destroyed on its own.
    auto resume = [weak = weak_from_this(), name = login.user, users](Passwords::Verdict verdict) {
        const auto self = weak.lock();
        if (!self || !self->checking()) return;
        if (verdict == Passwords::Verdict::right &&
            !same_credentials(users, self->local_.image->scram_users(), name))
            verdict = Passwords::Verdict::wrong;
        std::exchange(self->checked_, nullptr)(self->password_checked(name, verdict));
    };
    passwords_.check(
        {address_, users, std::move(login.user), std::move(login.password)},
        [&shard = local_.shard, resume = std::move(resume)](Passwords::Verdict verdict) {
            shard.post([resume, verdict] { resume(verdict); });
        });
}

ClientLogin::Outcome ClientLogin::password_checked(const std::string& user,
                                                   Passwords::Verdict verdict) {
    if (verdict == Passwords::Verdict::busy)
        return kafka::Error{ErrorCode::network_exception, "too many passwords wait to be checked"};
    if (verdict == Passwords::Verdict::wrong)
        return conclude(base::invalid(identity::kWrongPassword));
    return conclude(login_.accept({.name = user, .cluster_user = true}, io::monotonic_clock(),
                                  io::wall_clock()));
}

ClientLogin::Outcome ClientLogin::conclude(base::Result<identity::Login::Response> answer) {
    if (!answer.ok()) {
        fail(answer.status());
        return kafka::Error{ErrorCode::sasl_authentication_failed,
                            "Authentication failed: " + base::message(answer.status())};
    }
    if (login_.in_progress()) return *std::move(answer);
    const auto& proven = *login_.user();
    who_ = std::make_shared<const Who>(who_is(proven));
    ++local_.counters.logins.succeeded;
    auto event = audit::login_succeeded({who_->principal, address_, listener_}, mechanism_);
    if (who_->by_token) event.details.emplace_back("delegation_token", proven.token);
    for (size_t i = 0; i < who_->groups.size(); ++i)
        event.details.emplace_back("group." + std::to_string(i), who_->groups[i]);
    record_audit_event(local_, std::move(event));
    return *std::move(answer);
}

void ClientLogin::note_claimed_user(std::string_view token) {
    std::optional<std::string> name;
    if (mechanism_ == "PLAIN") {
        if (const auto login = identity::parse_plain(token); login.ok()) name = login->user;
    } else if (identity::scram_hash(mechanism_) && identity::take_gs2_header(token)) {
        name = identity::from_saslname(identity::take_attribute(token, "n=").value_or(""));
    }
    if (name && local_.image->scram_users().contains(*name)) claimed_ = "User:" + *name;
}

bool ClientLogin::user_is_gone() const {
    if (!who_) return false;
    const auto& proven = *login_.user();
    if (proven.cluster_user) return !local_.image->scram_users().contains(proven.name);
    return !proven.token.empty() && !local_.image->delegation_tokens().contains(proven.token);
}

void ClientLogin::pace(base::Function<void()> answer) {
    constexpr std::chrono::milliseconds delay{100};
    if (!failed_) return answer();
    timer_ = local_.shard.after(delay, std::move(answer));
}

/// At most once a second: an attacker must not fill the log.
void ClientLogin::fail(const base::Status& why) {
    constexpr base::InstantMs warn_every_ms = 1000;
    failed_ = true;
    record_audit_event(local_, audit::login_failed({claimed_, address_, listener_}, mechanism_,
                                                   base::message(why)));
    const auto count = ++local_.counters.logins.failed;
    const auto now = io::monotonic_clock();
    if (now - local_.login_warned_at < warn_every_ms) return;
    local_.login_warned_at = now;
    spdlog::warn("[listener {}] log-in by {} from {} failed: {} ({} such so far)", listener_,
                 mechanism_.empty() ? "SASL" : mechanism_, address_, base::message(why), count);
}

}  // namespace broker
