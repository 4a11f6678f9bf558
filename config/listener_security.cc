#include "config/listener_security.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "config/listener_key.h"
#include "config/listener_options.h"
#include "security/identity/tls_versions.h"

namespace config {

namespace {

constexpr const char* kEnabled = "sasl.enabled.mechanisms";

bool any_of(const ListenerView& view, std::initializer_list<const char*> options) {
    return std::ranges::any_of(options,
                               [&](const char* option) { return view.set(option).has_value(); });
}

base::Status check_tls(const ListenerConfig& listener, const ListenerView& view) {
    RETURN_IF_ERROR(identity::check_tls_versions(view.list("ssl.enabled.protocols")));
    if (any_of(view, {"ssl.keystore.location", "ssl.keystore.key", "ssl.key.location"}))
        return base::ok();
    return base::invalid(absl::StrCat(
        "listeners: ", listener.name, " speaks ",
        by_tls(listener.protocol) ? std::string(name(listener.protocol)) : "SSL too",
        ", but has no key: set ssl.keystore.location to a file that has it and its certificate; "
        "moldau certificate make makes one"));
}

/// Why PLAIN is unusable on the listener; empty if it is usable.
std::string plain_problem(const ListenerConfig& listener, const ListenerView& view) {
    constexpr const char* kClusterUsers = "sasl.plain.cluster.users.enable";
    const std::string own = absl::AsciiStrToLower(listener.name);
    const bool tls = by_tls(listener.protocol);
    const bool cluster_users = is_on(view, kClusterUsers);
    if (cluster_users && !tls)
        return absl::StrCat(
            "PLAIN would take the passwords of the cluster's users without TLS: make the listener "
            "SASL_SSL, or set ",
            ListenerKey{own, "", kClusterUsers}.text(), "=false");
    if (cluster_users || view.set("PLAIN", "sasl.jaas.config")) return "";
    return absl::StrCat("PLAIN has no users: set ",
                        ListenerKey{own, "plain", "sasl.jaas.config"}.text(),
                        " to org.apache.kafka.common.security.plain.PlainLoginModule required "
                        "user_NAME=\"PASSWORD\";",
                        tls ? absl::StrCat(" or set ", kClusterUsers, "=true") : "");
}

/// Why no client could authenticate with the mechanism; empty if it is usable.
std::string lacking(const std::string& mechanism, const ListenerConfig& listener,
                    const ListenerView& view) {
    if (mechanism == "GSSAPI") return "GSSAPI (Kerberos) is not served; leave it out";
    if (mechanism == "PLAIN") return plain_problem(listener, view);
    if (mechanism == "OAUTHBEARER" &&
        !view.of_mechanism(mechanism).set("sasl.oauthbearer.jwks.endpoint.url"))
        return "OAUTHBEARER has no keys to verify tokens by: set "
               "sasl.oauthbearer.jwks.endpoint.url";
    return "";
}

base::Status check_mechanisms(const ListenerConfig& listener, const ListenerView& view) {
    for (const auto& mechanism : view.list(kEnabled))
        if (const auto why = lacking(mechanism, listener, view); !why.empty())
            return base::invalid(absl::StrCat(kEnabled, ": at ", listener.name, ", ", why));
    return base::ok();
}

}  // namespace

base::Status check_client_listener(const ListenerConfig& listener, const Configs& static_configs) {
    const ListenerView view(static_configs, listener.name);
    if (by_tls(listener.protocol)) RETURN_IF_ERROR(check_tls(listener, view));
    if (by_sasl(listener.protocol)) RETURN_IF_ERROR(check_mechanisms(listener, view));
    return base::ok();
}

base::Status check_controller_listener(const ListenerConfig& listener,
                                       const Configs& static_configs) {
    if (!by_tls(listener.protocol) && !takes_both(static_configs)) return base::ok();
    const ListenerView view(static_configs, listener.name);
    RETURN_IF_ERROR(check_tls(listener, view));
    if (any_of(view, {"ssl.truststore.location", "ssl.truststore.certificates", "ssl.ca.location"}))
        return base::ok();
    return base::invalid(absl::StrCat(
        "listeners: at ", listener.name,
        " anybody could pass for a node who has a certificate that this system trusts: set "
        "ssl.truststore.location to the authority of your nodes"));
}

}  // namespace config
