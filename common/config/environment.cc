#include "common/config/environment.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "common/config/broker_options.h"
#include "common/config/listener_key.h"
#include "common/config/server_properties.h"
#include "common/security/identity/jaas.h"

namespace config {

namespace {

struct Prefix {
    std::string_view text;
    bool may_be_other;
};
constexpr Prefix kPrefixes[] = {{"KAFKA_", true}, {"KAFKA_CFG_", false}, {"MOLDAU_", false}};

/// Of Kafka's images, for the JVM and their scripts.
constexpr std::string_view kScriptVariables[] = {
    "HEAP_OPTS", "OPTS", "JVM_PERFORMANCE_OPTS", "GC_LOG_OPTS", "HOME", "VERSION", "SCALA_VERSION",
    "ENABLE_KRAFT", "TOOLS_LOG4J_LOGLEVEL", "DEBUG", "CLASSPATH",
    // For the client settings that Bitnami's image writes.
    "CLIENT_LISTENER_NAME", "CLIENT_SASL_MECHANISM", "SASL_MECHANISM", "MAX_REQUEST_SIZE",
    "MAX_PARTITION_FETCH_BYTES"};

bool of_scripts(std::string_view rest) {
    return rest.starts_with("LOG4J_") || rest.starts_with("JMX_") ||
           std::ranges::find(kScriptVariables, rest) != std::end(kScriptVariables);
}

/// Kubernetes gives every pod such variables for each service of its namespace: NAME_SERVICE_HOST,
/// NAME_SERVICE_PORT, NAME_PORT=tcp://10.0.0.1:9092, NAME_PORT_9092_TCP and more that begin so.
bool of_kubernetes(const std::string& variable, std::string_view value) {
    const auto has = [&](const char* part) { return variable.find(part) != std::string::npos; };
    return has("_SERVICE_HOST") || has("_SERVICE_PORT") || value.starts_with("tcp://") ||
           value.starts_with("udp://") || (has("_PORT_") && (has("_TCP") || has("_UDP")));
}

std::string key_of(std::string_view rest) {
    // The longest match wins.
    return absl::StrReplaceAll(absl::AsciiStrToLower(std::string(rest)),
                               {{"___", "-"}, {"__", "_"}, {"_", "."}});
}

/// Kafka's images copy values into a properties file, so compose files write JAAS with that
/// format's backslashes. A text that is valid as it stands is left alone.
std::string unescaped_jaas(const std::string& text) {
    if (identity::parse_jaas(text).ok()) return text;
    const auto properties = parse_properties("jaas=" + text);
    return properties.ok() && properties->size() == 1 ? properties->front().value : text;
}

/// `rest` is the variable's name without the prefix.
EnvironmentSetting meaning(const std::string& variable, std::string_view rest,
                           const std::string& value, bool may_be_other) {
    EnvironmentSetting out{variable, "", value, may_be_other};
    if (of_scripts(rest)) return out;
    out.key = rest == "KRAFT_CLUSTER_ID" ? "cluster.id" : key_of(rest);
    if (out.key.ends_with("sasl.jaas.config")) out.value = unescaped_jaas(value);
    return out;
}

}  // namespace

std::vector<EnvironmentSetting> settings_in(const Environment& environment) {
    std::vector<EnvironmentSetting> out;
    if (const auto id = environment.find("CLUSTER_ID"); id != environment.end())
        out.push_back({id->first, "cluster.id", id->second});
    for (const auto& [prefix, may_be_other] : kPrefixes) {
        for (auto it = environment.lower_bound(std::string(prefix));
             it != environment.end() && it->first.starts_with(prefix); ++it) {
            const auto rest = std::string_view(it->first).substr(prefix.size());
            const bool later = prefix == "KAFKA_" && rest.starts_with("CFG_");
            if (rest.empty() || later || of_kubernetes(it->first, it->second)) continue;
            out.push_back(meaning(it->first, rest, it->second, may_be_other));
        }
    }
    return out;
}

std::map<std::string, std::string> values_in_files(const Environment& environment) {
    constexpr std::string_view suffix = "_FILE", key_suffix = ".file";
    std::map<std::string, std::string> out;
    for (const auto& s : settings_in(environment)) {
        if (!s.key.ends_with(key_suffix) || broker_options().find(s.key) != nullptr) continue;
        const auto held = s.key.substr(0, s.key.size() - key_suffix.size());
        if (held.starts_with(kListenerPrefix) || broker_options().find(held) != nullptr)
            out.emplace(s.variable, s.variable.substr(0, s.variable.size() - suffix.size()));
    }
    return out;
}

}  // namespace config
