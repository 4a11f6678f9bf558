#include "cli/client/access.h"

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "cli/client/properties.h"
#include "common/base/text_file.h"
#include "common/config/server_properties.h"
#include "common/io/shard.h"
#include "common/kafka_client/settings.h"

namespace cli {
namespace {

void override_property(ClientProperties& properties, std::string_view key, std::string_view value) {
    // This CA replaces the earlier trust settings; it does not add to them.
    if (key == "ssl.ca.location" || key == "ssl.truststore.location")
        for (const char* other : {"ssl.ca.location", "ssl.truststore.location",
                                  "ssl.truststore.certificates", "ssl.ca.pem"})
            properties.erase(other);
    if (key == "sasl.mechanisms") key = "sasl.mechanism";
    properties[std::string(key)] = key == "sasl.password" ? value : base::trimmed(value);
}

}  // namespace

base::Result<ClientProperties> read_client_properties(const std::string& file) {
    ASSIGN_OR_RETURN(const std::string text, kafka_client::read_with_fallback(file));
    auto properties = config::parse_properties(text);
    if (!properties.ok()) return base::invalid(file + ": " + base::message(properties.status()));
    ClientProperties out;
    for (const auto& [key, value, line] : *properties) {
        // Without the key that was meant, the command would log in with the environment's.
        if (key.starts_with("sasl.aws.") && !kafka_client::is_client_option(key))
            return base::invalid(absl::StrCat(file, ": there is no option ", key));
        out[key] = base::trimmed(value);
    }
    return out;
}

base::Result<ClientProperties> read_client_settings(const std::string& file,
                                                    const ClientProperties& overrides) {
    ClientProperties set;
    if (!file.empty()) {
        ASSIGN_OR_RETURN(set, read_client_properties(file));
    }
    for (const auto& [option, variable] : access_variables)
        if (const char* value = std::getenv(variable)) override_property(set, option, value);
    for (const auto& [key, value] : overrides) override_property(set, key, value);
    return set;
}

base::Result<Access> read_access(const std::string& file, const ClientProperties& overrides) {
    ASSIGN_OR_RETURN(const ClientProperties set, read_client_settings(file, overrides));
    auto access = parse_access(options_in(set), io::wall_clock());
    if (!access.ok() && !file.empty() && overrides.empty())
        return base::invalid(file + ": " + base::message(access.status()));
    return access;
}

}  // namespace cli
