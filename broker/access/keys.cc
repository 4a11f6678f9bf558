#include "broker/access/keys.h"

#include <utility>

#include "broker/access/file_stamps.h"
#include "common/config/listener_options.h"
#include "common/io/shard.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/renewal.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

constexpr base::InstantMs kRepeatExpiryWarningMs = 86'400'000;

}  // namespace

base::Result<std::unique_ptr<ListenerKeys>> ListenerKeys::open(const config::Configs& configs,
                                                               const std::string& listener) {
    std::unique_ptr<ListenerKeys> out(new ListenerKeys(configs, listener));
    if (auto path = out->options_.get("ssl.crl.location"))
        out->crl_.emplace(listener, *std::move(path));
    ASSIGN_OR_RETURN(auto state, out->read());
    if (out->crl_) RETURN_IF_ERROR(out->crl_->load(state->trusted));
    out->stamps_ = stamps_of(state->files);
    out->loaded_ = std::move(state);
    out->update_status();
    return out;
}

base::Result<std::shared_ptr<const ListenerKeys::Loaded>> ListenerKeys::read() const {
    ASSIGN_OR_RETURN(
        io::tls::Material found,
        io::tls::read_material([this](std::string_view option) { return options_.get(option); },
                               io::wall_clock()));
    if (!found.identity)
        return base::invalid("listener " + listener_ +
                             " speaks TLS, but has no key: set ssl.keystore.location, to a PEM, "
                             "PKCS12 or JKS file with a private key and its certificate");
    if (crl_) found.config.revocations = crl_->current();
    auto state = std::make_shared<Loaded>();
    ASSIGN_OR_RETURN(state->context, io::tls::context_of(found));
    state->chain = std::move(found.identity->chain);
    state->trusted = std::move(found.config.trusted);
    state->pem = {identity::to_pem(*found.identity->key), identity::to_pem(state->chain),
                  identity::to_pem(state->trusted)};
    state->expiries = identity::expiries_of(state->chain, state->trusted);
    state->files = std::move(found.files);
    return state;
}

std::shared_ptr<const identity::RevocationList> ListenerKeys::revoked() const {
    return crl_ ? crl_->current()->load() : nullptr;
}

void ListenerKeys::renew_if_changed() {
    const auto hooks = hooks_.load();
    if (crl_) crl_->reload_if_changed(loaded()->trusted);
    renew_keys(*hooks);
    update_status();
    if (hooks->after_check) hooks->after_check(*this);
}

void ListenerKeys::renew_keys(const Hooks& hooks) {
    const std::string stamps = stamps_of(loaded()->files);
    // Retry after a rejection: the renewal may have been incomplete, and can finish without
    // changing a stamp.
    if (stamps == stamps_ && rejection_.empty()) return;
    stamps_ = stamps;
    auto read = this->read();
    const auto status = read.ok() ? check_renewal(**read, hooks) : read.status();
    if (!status.ok()) {
        const std::string why = base::message(status);
        if (std::exchange(rejection_, why) != why)
            spdlog::error("[listener {}] new keys are not taken over, the old ones stay: {}",
                          listener_, why);
        return;
    }
    rejection_.clear();
    loaded_ = *std::move(read);
    spdlog::info("[listener {}] new keys are used from now on", listener_);
}

base::Status ListenerKeys::check_renewal(const Loaded& after, const Hooks& hooks) const {
    const auto before = loaded();
    RETURN_IF_ERROR(identity::check_renewal(*before->chain.front(), *after.chain.front(),
                                            config::is_on(options_, "ssl.allow.dn.changes"),
                                            config::is_on(options_, "ssl.allow.san.changes")));
    if (identity::check_usage(*before->chain.front(), identity::Role::server).ok())
        RETURN_IF_ERROR(identity::check_usage(*after.chain.front(), identity::Role::server));
    if (const auto list = revoked(); list && list->check(before->chain).ok())
        RETURN_IF_ERROR(list->check(after.chain));
    return hooks.try_renewal ? hooks.try_renewal(*before, after) : base::ok();
}

void ListenerKeys::update_status() {
    CertificateStatus status{listener_, loaded()->expiries, rejection_,
                             crl_ ? crl_->rejected() : ""};
    if (const auto list = revoked())
        for (auto& one : identity::expiries_of(*list)) status.expiries.push_back(std::move(one));
    const std::string warning = identity::expiry_warning(status.expiries, io::wall_clock());
    status_ = std::make_shared<const CertificateStatus>(std::move(status));
    const auto now = io::monotonic_clock();
    const bool changed = std::exchange(expiry_warning_, warning) != warning;
    if (warning.empty() || (!changed && now - warned_at_ < kRepeatExpiryWarningMs)) return;
    warned_at_ = now;
    spdlog::warn("[listener {}] certificates need attention: {}", listener_, warning);
}

}  // namespace broker
