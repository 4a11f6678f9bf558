#include "broker/membership/node_security.h"

#include "common/base/check.h"
#include "common/config/listener_options.h"
#include "common/io/host.h"
#include "common/io/shard.h"
#include "common/io/transport/key_trial.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/trust.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using LoadedKeys = ListenerKeys::Loaded;

transport::Keys keys_of(const LoadedKeys& keys) {
    return {keys.pem.key, keys.pem.certificates, keys.pem.trusted};
}

base::Result<transport::Security::Settings> security_settings(const Settings& settings,
                                                              const Access& access) {
    const std::string& listener = settings.cluster.listener;
    const config::ListenerView options(settings.static_configs, listener);
    transport::Security::Settings out;
    out.principal_of = [&access, listener](const X509& certificate) -> base::Result<std::string> {
        ASSIGN_OR_RETURN(const Principal principal, access.owner(listener, &certificate));
        return principal.name;
    };
    ASSIGN_OR_RETURN(out.super_users, rights::super_users(config::text_of(options, "super.users")));
    out.mixed = config::accepts_tls_and_plaintext(settings.static_configs);
    out.dials_tls = config::uses_tls(settings.cluster.protocol);
    out.check_names = !options.is_blank("ssl.endpoint.identification.algorithm");
    out.node_identities = identity::parse_node_identities(
        config::text_of(options, "controller.listener.node.identities"));
    out.own_address = settings.cluster.address;
    for (const auto& voter : settings.cluster.voters) out.voters.insert(voter.address);
    return out;
}

base::Status check_node_usage(const LoadedKeys& keys) {
    for (const auto role : {identity::Role::client, identity::Role::server})
        if (const auto usable = identity::check_usage(*keys.chain.front(), role); !usable.ok())
            return base::invalid(base::message(usable) +
                                 "; nodes connect to each other, so theirs need serverAuth and "
                                 "clientAuth");
    return base::ok();
}

base::Status check_listed(const LoadedKeys& keys, const transport::Security::Settings& settings) {
    if (settings.node_identities.empty()) return base::ok();
    identity::NodeCriteria listed;
    listed.identities = settings.node_identities;
    const X509& own = *keys.chain.front();
    const auto status = identity::check_node(own, "this node", own, listed);
    return status.ok() ? status : base::invalid(base::message(status));
}

base::Status check_at_start(const LoadedKeys& keys, const transport::Security::Settings& settings) {
    RETURN_IF_ERROR(check_listed(keys, settings));
    auto usable = check_node_usage(keys);
    const bool needs_others = settings.voters.size() > settings.voters.count(settings.own_address);
    if (usable.ok() || (needs_others && settings.dials_tls)) return usable;
    spdlog::warn("no other node can connect to this one by TLS: {}", base::message(usable));
    return base::ok();
}

/// The checks that need no other node. Each applies only if the old keys pass it.
base::Status check_renewal_alone(const LoadedKeys& before, const LoadedKeys& after,
                                 const transport::Security::Settings& settings) {
    RETURN_IF_ERROR(check_listed(after, settings));
    if (check_node_usage(before).ok()) RETURN_IF_ERROR(check_node_usage(after));
    const auto trusts_itself = [](const LoadedKeys& keys) {
        return identity::Trust(keys.trusted).verify(keys.chain, io::wall_clock()).status();
    };
    if (const auto trusted = trusts_itself(after); !trusted.ok() && trusts_itself(before).ok())
        return base::invalid("this node's own trust store refuses its certificate: " +
                             base::message(trusted));
    const std::string host = settings.own_address.empty() ? "" : io::host_of(settings.own_address);
    if (settings.check_names && !host.empty() &&
        identity::name_matching(*before.chain.front(), host) &&
        !identity::name_matching(*after.chain.front(), host))
        return base::invalid("the new certificate is not for " + host +
                             ", where other nodes reach this one");
    return base::ok();
}

}  // namespace

base::Result<std::shared_ptr<transport::Security>> node_security(const Settings& settings,
                                                                 const Access& access) {
    ListenerKeys* keys = access.keys(settings.cluster.listener);
    if (keys == nullptr) return nullptr;
    ASSIGN_OR_RETURN(const auto own, security_settings(settings, access));
    const auto loaded = keys->loaded();
    if (const auto usable = check_at_start(*loaded, own); !usable.ok())
        return base::invalid("listener " + settings.cluster.listener + ": " +
                             base::message(usable));
    ASSIGN_OR_RETURN(auto security, transport::Security::make(own, keys_of(*loaded)));
    RETURN_IF_ERROR(security->renew(keys_of(*loaded), keys->revoked()));
    ListenerKeys::Hooks hooks;
    hooks.try_renewal = [security, own](const LoadedKeys& before,
                                        const LoadedKeys& after) -> base::Status {
        RETURN_IF_ERROR(check_renewal_alone(before, after, own));
        return transport::try_keys(security, keys_of(after));
    };
    hooks.after_check = [security](const ListenerKeys& now) {
        const auto status = security->renew(keys_of(*now.loaded()), now.revoked());
        CHECK(status.ok()) << status;  // these keys were parsed before
        security->certificates().close_invalid(io::wall_clock());
    };
    keys->set_hooks(std::move(hooks));
    return security;
}

}  // namespace broker
