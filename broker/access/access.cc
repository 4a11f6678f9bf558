#include "broker/access/access.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "broker/access/scram_users.h"
#include "common/base/check.h"
#include "common/config/listener_options.h"
#include "common/io/kerberos/acceptor.h"
#include "common/io/kerberos/keytab.h"
#include "common/io/shard.h"
#include "common/metadata/delegation_token.h"
#include "common/security/identity/principal_source.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

constexpr std::chrono::seconds kKeyCheckInterval{5};
constexpr std::string_view kPlain = "PLAIN", kBearer = "OAUTHBEARER";

base::Status invalid_listener_option(const std::string& listener, const std::string& option,
                                     const std::string& why) {
    return base::invalid("listener " + listener + ": " + option + ": " + why);
}

base::Result<identity::KerberosLogin> kerberos_login(const config::ListenerView& options) {
    ASSIGN_OR_RETURN(
        const auto jaas,
        identity::parse_jaas(options.get(identity::kGssapi, "sasl.jaas.config").value_or("")));
    identity::KerberosLogin login = identity::kerberos_login_in(jaas);
    if (login.service.empty())
        login.service = options.get(identity::kKerberosServiceOption)
                            .value_or(identity::kDefaultKerberosService);
    return login;
}

/// This is no error, because a client may resolve the advertised name to another one.
void warn_of_missing_key(const ListenerSettings& listener, const config::Configs& configs) {
    const auto login = kerberos_login(
        config::ListenerView(configs, listener.name).for_mechanism(identity::kGssapi));
    if (!login.ok()) return;
    const bool accepts_all = login->principal.empty() || login->principal == "*";
    const auto accepted = accepts_all ? io::kerberos::principals_in_keytab(login->keytab)
                                      : std::set{login->principal};
    const std::string service =
        accepts_all ? login->service : login->principal.substr(0, login->principal.find('/'));
    const std::string wanted = service + "/" + absl::AsciiStrToLower(listener.advertised_host);
    if (!accepted.ok() || io::kerberos::has_principal(*accepted, wanted)) return;
    spdlog::warn(
        "listener {}: Kerberos clients will present tickets for {}, but it accepts only {}. "
        "Correct the keytab and its principal, or advertised.listeners",
        listener.name, wanted, absl::StrJoin(*accepted, ", "));
}

base::Result<identity::MechanismFactory> kerberos_logins(const config::ListenerView& options) {
    ASSIGN_OR_RETURN(identity::KerberosLogin login, kerberos_login(options));
    ASSIGN_OR_RETURN(auto rules,
                     identity::KerberosRules::parse(options.list(identity::kKerberosRulesOption)));
    return io::kerberos::open_acceptor(std::move(login), std::move(rules));
}

}  // namespace

Access::Access() = default;

base::Result<std::unique_ptr<Access>> Access::open(const Settings& settings) {
    std::unique_ptr<Access> out(new Access());
    out->token_key_ = metadata::token_secret_key(settings.static_configs);
    for (const auto& l : settings.listeners) {
        RETURN_IF_ERROR(out->add(settings, l.name, l.protocol));
        if (out->listeners_.at(l.name).kerberos) warn_of_missing_key(l, settings.static_configs);
    }
    if (const auto& cluster = settings.cluster; !cluster.listen.empty())
        RETURN_IF_ERROR(out->add(settings, cluster.listener,
                                 config::accepts_tls_and_plaintext(settings.static_configs)
                                     ? config::Protocol::ssl
                                     : cluster.protocol));
    if (settings.http)
        RETURN_IF_ERROR(out->add(settings, HttpSettings::kListener, settings.http->protocol));
    if (const auto& at = settings.registry_listener)
        RETURN_IF_ERROR(out->add(settings, RegistryListenerSettings::kListener, at->protocol));
    out->follow_controller_listener(settings.cluster.listener);
    const bool renews = std::ranges::any_of(out->listeners_,
                                            [](const auto& l) { return l.second.keys != nullptr; });
    if (!renews) return out;
    out->shards_ = io::Shards::start(1, 1);
    out->shards_->at(0).post([self = out.get()] { self->renew_keys(); });
    return out;
}

Access::~Access() {
    if (shards_) shards_->stop();
}

base::Status Access::add(const Settings& settings, const std::string& listener,
                         config::Protocol protocol) {
    const config::ListenerView options(settings.static_configs, listener);
    auto& out = listeners_[listener];
    if (uses_tls(protocol)) {
        ASSIGN_OR_RETURN(out.keys, ListenerKeys::open(settings.static_configs, listener));
        auto names = identity::PrincipalRules::parse(
            config::text_of(options, "ssl.principal.mapping.rules"));
        if (!names.ok())
            return invalid_listener_option(listener, "ssl.principal.mapping.rules",
                                           base::message(names.status()));
        out.names = *std::move(names);
        out.name_sources = options.list("ssl.principal.source");
    }
    if (!uses_sasl(protocol)) return base::ok();
    out.mechanisms = options.list("sasl.enabled.mechanisms");
    out.plain_cluster_users =
        uses_tls(protocol) && config::is_on(options, "sasl.plain.cluster.users.enable");
    for (const std::string& mechanism : out.mechanisms)
        if (const auto status = add_mechanism(out, options.for_mechanism(mechanism), mechanism);
            !status.ok())
            return invalid_listener_option(listener, "sasl.enabled.mechanisms=" + mechanism,
                                           base::message(status));
    return base::ok();
}

base::Status Access::add_mechanism(ListenerAuth& to, const config::ListenerView& options,
                                   const std::string& mechanism) {
    to.max_session_ms[mechanism] = config::number_of(options, "connections.max.reauth.ms");
    if (identity::scram_hash(mechanism)) return base::ok();
    if (mechanism == kBearer) {
        ASSIGN_OR_RETURN(to.issuer, IssuerKeys::open(options));
        return base::ok();
    }
    if (mechanism == identity::kGssapi) {
        ASSIGN_OR_RETURN(to.kerberos, kerberos_logins(options));
        return base::ok();
    }
    if (mechanism != kPlain)
        return base::invalid(
            "it is not supported; there are SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER and "
            "GSSAPI");
    const auto users = options.get(mechanism, "sasl.jaas.config");
    if (!users && to.plain_cluster_users) return base::ok();
    if (!users)
        return base::invalid(
            "plain.sasl.jaas.config is not set, which names the users and their "
            "passwords, as user_ann=\"secret\"");
    ASSIGN_OR_RETURN(to.plain, identity::parse_jaas(*users));
    return base::ok();
}

/// Only the controller listener can test a new certificate against other nodes. Listeners that read
/// the same file wait for its result, since clients would probably reject what nodes reject.
void Access::follow_controller_listener(const std::string& name) {
    const ListenerKeys* controller = keys(name);
    if (controller == nullptr) return;
    const auto own = controller->loaded();
    for (auto& [other, listener] : listeners_) {
        if (!listener.keys || other == name) continue;
        const auto other_keys = listener.keys->loaded();
        if (own->files.empty() || other_keys->files.empty() ||
            own->files[0] != other_keys->files[0] ||
            own->pem.certificates != other_keys->pem.certificates)
            continue;
        const auto follow = [controller, name](const ListenerKeys::Loaded& before,
                                               const ListenerKeys::Loaded& after) {
            const std::string& renewed = after.pem.certificates;
            if (renewed == before.pem.certificates ||
                renewed == controller->loaded()->pem.certificates)
                return base::ok();
            return base::precondition("listener " + name + " has not accepted the certificate");
        };
        listener.keys->set_hooks({.try_renewal = follow});
        followed_ = keys(name);
    }
}

void Access::renew_keys() {
    timer_ = shards_->at(0).after(kKeyCheckInterval, [this] {
        shards_->block([this] {
            if (followed_ != nullptr) followed_->renew_if_changed();
            for (auto& [name, listener] : listeners_) {
                if (listener.keys && listener.keys.get() != followed_)
                    listener.keys->renew_if_changed();
            }
            shards_->at(0).post([this] { renew_keys(); });
        });
    });
}

ListenerKeys* Access::keys(std::string_view listener) const {
    const auto found = listeners_.find(listener);
    return found == listeners_.end() ? nullptr : found->second.keys.get();
}

std::vector<CertificateStatus> Access::certificates() const {
    std::vector<CertificateStatus> out;
    for (const auto& [name, listener] : listeners_)
        if (listener.keys) out.push_back(listener.keys->status());
    return out;
}

base::Result<Principal> Access::owner(std::string_view listener, const X509* certificate) const {
    if (certificate == nullptr) return Principal{};
    const auto found = listeners_.find(listener);
    CHECK(found != listeners_.end()) << "a certificate at the unknown listener " << listener;
    const auto certificate_name =
        identity::principal_name_of(*certificate, found->second.name_sources);
    if (!certificate_name)
        return absl::PermissionDeniedError(
            "the certificate has none of the names in ssl.principal.source");
    const auto name = found->second.names.apply(*certificate_name);
    if (!name)
        return absl::PermissionDeniedError("no rule of ssl.principal.mapping.rules fits " +
                                           *certificate_name);
    return Principal{.name = "User:" + *name, .authenticated = true};
}

identity::LoginRules Access::logins(std::string_view listener, const GetImage& image) const {
    identity::LoginRules out;
    const auto found = listeners_.find(listener);
    if (found == listeners_.end()) return out;
    out.max_session_ms = found->second.max_session_ms;
    for (const std::string& mechanism : found->second.mechanisms) {
        if (const auto hash = identity::scram_hash(mechanism))
            out.mechanisms[mechanism] = scram_logins(*hash, image, token_key_);
        else if (mechanism == kBearer) out.mechanisms[mechanism] = found->second.issuer->logins();
        else if (mechanism == identity::kGssapi) out.mechanisms[mechanism] = found->second.kerberos;
        else
            out.mechanisms[mechanism] = [&own = found->second] {
                return identity::plain(own.plain, own.plain_cluster_users);
            };
    }
    return out;
}

}  // namespace broker
