#include "cli/client/access.h"

#include <cstdlib>

#include "base/text_file.h"
#include "cli/client/properties.h"
#include "config/server_properties.h"
#include "io/shard.h"

namespace cli {

base::Result<ClientProperties> read_client_properties(const std::string& file) {
    ASSIGN_OR_RETURN(const std::string text, kafka_client::read_with_fallback(file));
    auto properties = config::parse_properties(text);
    if (!properties.ok()) return base::invalid(file + ": " + base::message(properties.status()));
    ClientProperties out;
    for (const auto& [key, value, line] : *properties) out[key] = base::trimmed(value);
    return out;
}

base::Result<ClientProperties> read_client_settings(const std::string& file) {
    ClientProperties set;
    if (!file.empty()) {
        ASSIGN_OR_RETURN(set, read_client_properties(file));
    }
    for (const auto& [option, variable] : access_variables) {
        const char* value = std::getenv(variable);
        if (value == nullptr) continue;
        // This CA replaces the file's trust settings; it does not add to them.
        if (option == "ssl.ca.location")
            for (const char* other :
                 {"ssl.truststore.location", "ssl.truststore.certificates", "ssl.ca.pem"})
                set.erase(other);
        set[std::string(option)] = option == "sasl.password" ? value : base::trimmed(value);
    }
    return set;
}

base::Result<Access> read_access(const std::string& file) {
    ASSIGN_OR_RETURN(const ClientProperties set, read_client_settings(file));
    auto access = parse_access(options_in(set), io::wall_clock());
    if (!access.ok() && !file.empty())
        return base::invalid(file + ": " + base::message(access.status()));
    return access;
}

}  // namespace cli
