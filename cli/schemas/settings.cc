#include "cli/schemas/settings.h"

#include <utility>

#include "cli/client/access.h"
#include "cli/cluster/describe.h"
#include "common/base/contains.h"
#include "common/base/options.h"
#include "common/config/listeners.h"
#include "common/io/host.h"
#include "common/io/shard.h"

namespace cli {
namespace {

constexpr std::string_view kRegistryPrefix = "schema.registry.";
constexpr const char* kRegistryListener = "schema.registry.listener";
constexpr const char* kAdvertisedRegistry = "schema.registry.advertised.url";
/// Enough to outlast a failure, without a connection to every broker.
constexpr size_t kMaxDiscoveredUrls = 3;

/// The schema.registry.ssl.* properties without their prefix, or all properties if there are none.
ClientProperties registry_tls_properties(const ClientProperties& all) {
    ClientProperties own;
    for (const auto& [key, value] : all)
        if (key.starts_with("schema.registry.ssl."))
            own[key.substr(kRegistryPrefix.size())] = value;
    return own.empty() ? all : own;
}

base::Status read_registry_credentials(const ClientOptions& options, RegistrySettings& to) {
    const auto option = [&](const std::string& name) {
        return options(std::string(kRegistryPrefix) + name).value_or(options(name).value_or(""));
    };
    to.token = option("bearer.auth.token");
    if (!to.token.empty()) return base::ok();
    if (const std::string login = option("basic.auth.user.info"); !login.empty()) {
        const size_t colon = login.find(':');
        if (colon == std::string::npos)
            return base::invalid("basic.auth.user.info is not USER:PASSWORD");
        to.user = login.substr(0, colon);
        to.password = login.substr(colon + 1);
        return base::ok();
    }
    ASSIGN_OR_RETURN(const Access access, parse_access(options, io::wall_clock()));
    to.user = access.user;
    (access.user.empty() ? to.token : to.password) = access.secret;
    to.token_file = access.token_file;
    to.requires_https = access.tls != nullptr && !access.secret.empty();
    return base::ok();
}

/// Empty if the broker has no port for the registry.
base::Result<std::string> registry_url_of(KafkaClient& client, int32_t id,
                                          const std::string& host) {
    const Deadline deadline = client.deadline_within(std::chrono::seconds(3));
    ASSIGN_OR_RETURN(Connection * connection, client.broker(id, deadline));
    const std::vector<std::string> names{kRegistryListener, kAdvertisedRegistry};
    ASSIGN_OR_RETURN(const auto configs, describe_configs(*connection, ConfigOf::broker,
                                                          {std::to_string(id)}, names, deadline));
    ClientProperties values;
    for (const Config& entry : configs) values[entry.name] = entry.value;
    ASSIGN_OR_RETURN(const auto listener,
                     config::resolve_http(kRegistryListener, values[kRegistryListener]));
    if (!listener) return std::string();
    if (!values[kAdvertisedRegistry].empty()) return values[kAdvertisedRegistry];
    return (config::uses_tls(listener->protocol) ? "https://" : "http://") +
           io::host_port(host, listener->port);
}

base::Result<std::vector<std::string>> discover_registry(const Common& common) {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const auto metadata,
                     client.retry([&] { return client.metadata(std::vector<std::string>()); }));
    std::vector<std::string> out;
    base::Status failed;
    for (const auto& broker : metadata.brokers) {
        if (out.size() == kMaxDiscoveredUrls) break;
        const auto url = registry_url_of(client, broker.node_id, broker.host);
        failed.Update(url.status());
        if (!url.ok() || url->empty()) continue;
        ASSIGN_OR_RETURN(const auto parsed, parse_registry_urls(*url));
        if (!base::contains(out, parsed.front())) out.push_back(parsed.front());
    }
    if (!out.empty()) return out;
    if (!failed.ok())
        return base::precondition("can't find the schema registry: " + base::message(failed) +
                                  "\nName it: --registry URL");
    return absl::UnimplementedError(
        "no broker of " + common.bootstrap +
        " serves a schema registry\nSet schema.registry.listener=:8081 on "
        "the brokers, or name a registry: --registry URL");
}

}  // namespace

base::Result<std::vector<std::string>> parse_registry_urls(std::string_view text) {
    if (text.find('@') != std::string_view::npos)
        return base::invalid(
            "the registry's URL has a user or password, which messages and command lines would "
            "show\nMove them to basic.auth.user.info=USER:PASSWORD in a file of client "
            "properties.");
    std::vector<std::string> out = base::split_list(text);
    if (out.empty()) out.emplace_back();
    for (std::string& url : out) {
        const size_t host = url.starts_with("https://") ? 8 : url.starts_with("http://") ? 7 : 0;
        if (host == 0 || url.size() == host || url[host] == '/' ||
            url.find_first_of("?# ") != std::string::npos)
            return base::invalid("'" + url +
                                 "' is not the URL of a registry\nWrite it as http://HOST:8081 or "
                                 "https://HOST:8081.");
        url.erase(url.find_last_not_of('/') + 1);
    }
    return out;
}

base::Result<RegistrySettings> parse_registry_settings(const ClientProperties& properties) {
    RegistrySettings out;
    RETURN_IF_ERROR(read_registry_credentials(options_in(properties), out));
    const ClientProperties tls = registry_tls_properties(properties);
    ASSIGN_OR_RETURN(out.tls, io::tls::read_material(options_in(tls), io::wall_clock()));
    return out;
}

base::Result<RegistrySettings> find_registry(const Common& common, const std::string& urls) {
    ASSIGN_OR_RETURN(ClientProperties properties,
                     read_client_settings(common.command_config, common.properties));
    ASSIGN_OR_RETURN(RegistrySettings out, parse_registry_settings(properties));
    const std::string& named = urls.empty() ? properties[kRegistryUrlKey] : urls;
    out.discovered = named.empty();
    ASSIGN_OR_RETURN(out.urls,
                     out.discovered ? discover_registry(common) : parse_registry_urls(named));
    return out;
}

}  // namespace cli
