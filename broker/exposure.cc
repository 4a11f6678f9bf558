#include "broker/exposure.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/config/bucket_options.h"
#include "common/config/listener_options.h"
#include "common/config/view.h"
#include "common/io/host.h"

namespace broker {
namespace {

using Exposures = std::vector<Exposure>;

void check_authorizer(const Settings& settings, Exposures& out) {
    if (!settings.authorizer) {
        out.push_back({"no-authorizer", "authorizer.class.name", "every client may do everything",
                       "set it to org.apache.kafka.metadata.authorizer.StandardAuthorizer"});
        return;
    }
    if (settings.authorizer->super_users.contains("User:ANONYMOUS"))
        out.push_back({"anonymous-super-user", "super.users",
                       "clients that don't log in may do everything", "remove User:ANONYMOUS"});
    if (settings.authorizer->allow_if_no_acl)
        out.push_back({"allow-without-acl", "allow.everyone.if.no.acl.found",
                       "every client may use resources that have no ACL", "set it to false"});
}

void check_issuer(const std::string& listener, const config::ListenerView& options,
                  Exposures& out) {
    const auto url = options.for_mechanism("OAUTHBEARER").get("sasl.oauthbearer.jwks.endpoint.url");
    if (url && url->starts_with("http://"))
        out.push_back({"issuer-without-tls", listener,
                       "the keys that verify OAuth tokens can be replaced in transit",
                       "use https:// or file: in sasl.oauthbearer.jwks.endpoint.url"});
}

void check_client_listener(const ListenerSettings& listener, const config::Configs& configs,
                           Exposures& out) {
    const config::ListenerView options(configs, listener.name);
    const std::string use_sasl_ssl = "map it to SASL_SSL in listener.security.protocol.map";
    const bool tls = config::uses_tls(listener.protocol);
    if (!tls) out.push_back({"no-tls", listener.name, "traffic is not encrypted", use_sasl_ssl});
    if (config::uses_sasl(listener.protocol)) return check_issuer(listener.name, options, out);
    if (tls && config::text_of(options, "ssl.client.auth") == "required") return;
    out.push_back({"no-login", listener.name, "clients connect without logging in",
                   tls ? absl::StrCat("set listener.name.", absl::AsciiStrToLower(listener.name),
                                      ".ssl.client.auth=required")
                       : use_sasl_ssl});
}

void check_controller_listener(const Settings& settings, Exposures& out) {
    const auto& cluster = settings.cluster;
    if (cluster.listen.empty()) return;
    const char* const risk = "any peer can act as a node, without TLS";
    if (!config::uses_tls(cluster.protocol)) {
        out.push_back({"open-controller", cluster.listener, risk,
                       "map it to SSL in listener.security.protocol.map"});
        return;
    }
    if (config::accepts_tls_and_plaintext(settings.static_configs))
        out.push_back({"open-controller", cluster.listener, risk,
                       "set controller.listener.ssl.migration.enable=false"});
    if (config::ListenerView(settings.static_configs, cluster.listener)
            .is_blank("ssl.endpoint.identification.algorithm"))
        out.push_back({"no-host-check", cluster.listener,
                       "nodes don't check each other's host names",
                       "set ssl.endpoint.identification.algorithm=https"});
}

void check_http_listener(const Settings& settings, Exposures& out) {
    if (!settings.http) return;
    const auto& http = *settings.http;
    const std::string name = HttpSettings::kListener;
    if (!config::uses_tls(http.protocol))
        out.push_back(
            {"no-tls", name,
             settings.authorizer ? "passwords and the console are not encrypted"
                                 : "traffic is not encrypted",
             absl::StrCat("set http.listener=https://", io::host_port(http.host, http.port))});
    else if (config::text_of(config::ListenerView(settings.static_configs, name),
                             "ssl.client.auth") == "required")
        return;
    if (settings.authorizer) {
        if (http.open_metrics)
            out.push_back({"open-metrics", name,
                           "/metrics shows the names of topics and groups without a log-in",
                           "set http.metrics.open=false"});
        return;
    }
    const config::ConfigView view(settings.static_configs);
    out.push_back({"no-login", name,
                   view.broker_bool("console.messages")
                       ? "the console, its messages and /metrics need no log-in"
                       : "the console and /metrics need no log-in",
                   "set authorizer.class.name"});
}

void check_registry_listener(const Settings& settings, Exposures& out) {
    if (!settings.registry_listener) return;
    const auto& at = *settings.registry_listener;
    const std::string name = RegistryListenerSettings::kListener;
    const bool requires_login = registry_requires_login(settings);
    if (!config::uses_tls(at.protocol))
        out.push_back({"no-tls", name,
                       requires_login ? "passwords and schemas are not encrypted"
                                      : "traffic is not encrypted",
                       absl::StrCat("set schema.registry.listener=https://",
                                    io::host_port(at.host, at.port))});
    else if (config::text_of(config::ListenerView(settings.static_configs, name),
                             "ssl.client.auth") == "required")
        return;
    if (!requires_login)
        out.push_back({"no-login", name,
                       "schemas can be read, changed and deleted without a log-in",
                       "set authorizer.class.name"});
}

void check_bucket_endpoint(const Settings& settings, Exposures& out) {
    const config::ConfigView view(settings.static_configs);
    if (view.broker_string(config::bucket_endpoint).starts_with("http://"))
        out.push_back({"no-tls", config::bucket_endpoint,
                       "requests to the bucket can be read and changed in transit",
                       "use https:// in bucket.endpoint"});
}

}  // namespace

std::vector<Exposure> find_exposures(const Settings& settings) {
    Exposures out;
    check_authorizer(settings, out);
    for (const auto& listener : settings.listeners)
        check_client_listener(listener, settings.static_configs, out);
    check_controller_listener(settings, out);
    check_http_listener(settings, out);
    check_registry_listener(settings, out);
    check_bucket_endpoint(settings, out);
    return out;
}

void restrict_new_files(const Settings& settings) {
    const auto has_logins = [](const auto& listener) {
        return config::uses_sasl(listener.protocol);
    };
    if (settings.authorizer || std::ranges::any_of(settings.listeners, has_logins))
        ::umask(::umask(0) | S_IRWXO);
}

std::vector<Exposure> find_readable_secrets(const config::Configs& configs) {
    Exposures out;
    namespace fs = std::filesystem;
    for (const auto& [key, path] : configs) {
        if (!key.ends_with("ssl.keystore.location") && !key.ends_with("ssl.key.location") &&
            key != "initial.users.file" && key != config::bucket_key_file &&
            key != config::bucket_credentials_file)
            continue;
        std::error_code error;
        const fs::perms mode = fs::status(path, error).permissions();
        if (!error && (mode & fs::perms::others_read) != fs::perms::none)
            out.push_back({"readable-secret", key, absl::StrCat(path, " is world-readable"),
                           "chmod o-r that file"});
    }
    return out;
}

}  // namespace broker
