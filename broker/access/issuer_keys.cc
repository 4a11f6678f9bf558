#include "broker/access/issuer_keys.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/config/listener_options.h"
#include "common/io/shard.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

identity::TokenRules token_rules(const config::ListenerView& options) {
    using config::text_of;
    return {
        .audiences = options.list("sasl.oauthbearer.expected.audience"),
        .issuer = text_of(options, "sasl.oauthbearer.expected.issuer"),
        .subject_claim = text_of(options, "sasl.oauthbearer.sub.claim.name"),
        .scope_claim = text_of(options, "sasl.oauthbearer.scope.claim.name"),
        .groups_claim = text_of(options, "sasl.oauthbearer.groups.claim.name"),
        .clock_skew_ms = config::number_of(options, "sasl.oauthbearer.clock.skew.seconds") * 1000};
}

RefreshSchedule::Settings refresh_settings(const config::ListenerView& options) {
    using config::number_of;
    return {.refresh_ms = number_of(options, "sasl.oauthbearer.jwks.endpoint.refresh.ms"),
            .backoff_ms = number_of(options, "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms"),
            .max_backoff_ms =
                number_of(options, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms")};
}

}  // namespace

IssuerKeys::IssuerKeys(JwksEndpoint endpoint, const config::ListenerView& options)
    : endpoint_(std::move(endpoint)),
      rules_(token_rules(options)),
      shards_(io::Shards::start(1, 1)),
      schedule_(refresh_settings(options)) {}

IssuerKeys::~IssuerKeys() {
    stopping_ = true;
    shards_->stop();
}

base::Result<std::unique_ptr<IssuerKeys>> IssuerKeys::open(const config::ListenerView& options) {
    ASSIGN_OR_RETURN(auto endpoint, JwksEndpoint::open(options));
    std::unique_ptr<IssuerKeys> out(new IssuerKeys(std::move(endpoint), options));
    const base::Status first = out->fetch();
    if (!first.ok() && out->endpoint_.is_file())
        return base::invalid("sasl.oauthbearer.jwks.endpoint.url=" + out->endpoint_.name() +
                             " has no keys: " + base::message(first));
    out->shards_->at(0).post([self = out.get(), first] { self->on_fetched(first); });
    return out;
}

base::Status IssuerKeys::fetch() {
    key_missing_ = false;
    ASSIGN_OR_RETURN(const std::string text, endpoint_.fetch(stopping_));
    ASSIGN_OR_RETURN(auto keys, identity::KeySet::parse(text));
    keys_ = std::make_shared<const identity::KeySet>(std::move(keys));
    return base::ok();
}

void IssuerKeys::on_fetched(const base::Status& status) {
    if (stopping_) return;
    log_change(status);
    fetching_ = false;
    schedule_.on_fetched(status.ok(), shards_->at(0).now());
    schedule_fetch();
}

void IssuerKeys::log_change(const base::Status& status) {
    const std::string why = base::message(status);
    // Strip the elapsed time that libcurl appends, which differs on every attempt.
    const std::string failure = why.substr(0, why.find(" after "));
    if (std::exchange(logged_failure_, failure) == failure) return;
    if (status.ok()) spdlog::info("keys for OAUTHBEARER were read from {}", endpoint_.name());
    else
        spdlog::error("keys for OAUTHBEARER can't be read, {}: {}: {}",
                      keys_.load() ? "the old ones stay" : "no token is accepted", endpoint_.name(),
                      why);
}

void IssuerKeys::schedule_fetch() {
    if (fetching_) return;
    auto& shard = shards_->at(0);
    const std::chrono::milliseconds delay(
        std::max<int64_t>(schedule_.next(key_missing_) - shard.now(), 0));
    timer_ = shard.after(delay, [this, &shard] {
        fetching_ = true;
        shards_->block(
            [this, &shard] { shard.post([this, status = fetch()] { on_fetched(status); }); });
    });
}

base::Result<identity::Token> IssuerKeys::verify(std::string_view token) {
    const auto keys = keys_.load();
    if (!keys) return base::unavailable("the keys of the issuer are not known yet");
    auto out = identity::verify_jwt(token, *keys, rules_, io::wall_clock());
    if (absl::IsNotFound(out.status()) && !key_missing_.exchange(true))
        shards_->at(0).post([this] { schedule_fetch(); });
    return out;
}

identity::MechanismFactory IssuerKeys::logins() {
    return [this] {
        return identity::bearer(
            identity::BearerServer([this](std::string_view token) { return verify(token); }));
    };
}

}  // namespace broker
