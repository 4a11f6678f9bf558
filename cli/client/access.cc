#include "cli/client/access.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>

#include "absl/strings/ascii.h"
#include "base/text_file.h"
#include "cli/client/properties.h"
#include "config/server_properties.h"
#include "io/shard.h"
#include "io/tls/options.h"
#include "security/identity/jaas.h"
#include "security/identity/scram.h"

namespace cli {
namespace {

constexpr std::string_view kNameAlgorithm = "ssl.endpoint.identification.algorithm";

/// Reads a file, falling back to its last contents in this process. Every client rereads its files,
/// but some can be read only once (`--command-config <(…)`) and others vanish briefly.
base::Result<std::string> read_with_fallback(const std::string& path) {
    static std::mutex mutex;
    static std::map<std::string, std::string> cache;
    const std::lock_guard lock(mutex);
    const auto cached = cache.find(path);
    std::error_code error;
    if (cached != cache.end() && !std::filesystem::is_regular_file(path, error))
        return cached->second;
    auto text = base::read_text_file(path);
    if (text.ok() && !text->empty()) cache[path] = *text;
    else if (cached != cache.end()) return cached->second;
    return text;
}

/// Builds an Access from client options.
class AccessParser {
  public:
    AccessParser(const ClientOptions& options, base::TimestampMs now)
        : options_(options), now_(now) {}

    base::Result<Access> read() {
        RETURN_IF_ERROR(read_protocol());
        if (config::uses_tls(out_.protocol)) RETURN_IF_ERROR(read_tls());
        if (config::uses_sasl(out_.protocol)) RETURN_IF_ERROR(read_sasl());
        return std::move(out_);
    }

  private:
    base::Status read_protocol() {
        const auto text = options_("security.protocol");
        if (!text) return base::ok();
        const auto known = config::protocol(absl::AsciiStrToUpper(*text));
        if (!known)
            return base::invalid("security.protocol=" + *text +
                                 " is unknown; there are PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL");
        out_.protocol = *known;
        return base::ok();
    }

    base::Status check_name_algorithm() const {
        const std::string value = options_(kNameAlgorithm).value_or("");
        const std::string lower = absl::AsciiStrToLower(value);
        if (lower.empty() || lower == "https" || lower == "none") return base::ok();
        return base::invalid(std::string(kNameAlgorithm) + "=" + value +
                             " is unknown; write https, or none to skip the check of host names");
    }

    base::Status read_tls() {
        RETURN_IF_ERROR(check_name_algorithm());
        ASSIGN_OR_RETURN(io::tls::Material material, io::tls::read_material(options_, now_));
        const auto& trusted = material.config.trusted;
        if (!trusted.empty()) out_.pem.trusted = identity::to_pem(trusted);
        if (material.identity) {
            out_.pem.certificates = identity::to_pem(material.identity->chain);
            out_.pem.key = identity::to_pem(*material.identity->key);
        }
        ASSIGN_OR_RETURN(out_.tls, io::tls::context_of(material));
        return base::ok();
    }

    base::Status read_sasl() {
        out_.mechanism =
            options_("sasl.mechanism").value_or(options_("sasl.mechanisms").value_or(""));
        if (out_.mechanism == "OAUTHBEARER") return read_token_file();
        if (out_.mechanism != "PLAIN" && !identity::scram_hash(out_.mechanism))
            return base::invalid(
                "sasl.mechanism=" + out_.mechanism +
                ": this program knows PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER");
        return read_password();
    }

    base::Status read_password() {
        const auto user = options_("sasl.username");
        const auto password = options_("sasl.password");
        identity::JaasLogin jaas;
        if (const auto text = options_("sasl.jaas.config")) {
            ASSIGN_OR_RETURN(jaas, identity::parse_jaas(*text));
        }
        const auto jaas_option = [&](const char* option) {
            const std::string* found = jaas.find(option);
            return found == nullptr ? std::string() : *found;
        };
        out_.user = user ? *user : jaas_option("username");
        out_.secret = password ? *password : jaas_option("password");
        out_.delegated = jaas_option("tokenauth") == "true";
        if (out_.user.empty() || out_.secret.empty())
            return base::invalid(
                "sasl.mechanism=" + out_.mechanism +
                " needs a user and a password\nSet sasl.jaas.config, or sasl.username and "
                "sasl.password.");
        return base::ok();
    }

    /// As in Java's FileJwtRetriever, the file's content is the token.
    base::Status read_token_file() {
        constexpr std::string_view option = "sasl.oauthbearer.token.endpoint.url";
        constexpr std::string_view scheme = "file://";
        const std::string url = options_(option).value_or("");
        if (!url.starts_with(scheme))
            return base::invalid("sasl.mechanism=OAUTHBEARER needs a token\nSet " +
                                 std::string(option) + "=file:///PATH to the file that has it.");
        out_.token_file = url.substr(scheme.size());
        ASSIGN_OR_RETURN(out_.secret, read_token(out_.token_file));
        if (out_.secret.empty()) return base::invalid(out_.token_file + " has no token in it");
        return base::ok();
    }

    const ClientOptions& options_;
    const base::TimestampMs now_;
    Access out_;
};

}  // namespace

base::Result<Access> parse_access(const ClientOptions& options, base::TimestampMs now) {
    return AccessParser(options, now).read();
}

base::Result<ClientProperties> read_client_properties(const std::string& file) {
    ASSIGN_OR_RETURN(const std::string text, read_with_fallback(file));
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

ClientOptions options_in(const ClientProperties& set) {
    return [&set](std::string_view option) -> std::optional<std::string> {
        // An empty value means unset, except that it disables host name verification.
        const auto found = set.find(option);
        if (found == set.end() || (found->second.empty() && option != kNameAlgorithm))
            return std::nullopt;
        return found->second;
    };
}

base::Result<Access> read_access(const std::string& file) {
    ASSIGN_OR_RETURN(const ClientProperties set, read_client_settings(file));
    auto access = parse_access(options_in(set), io::wall_clock());
    if (!access.ok() && !file.empty())
        return base::invalid(file + ": " + base::message(access.status()));
    return access;
}

base::Result<std::string> read_token(const std::string& file) {
    ASSIGN_OR_RETURN(const std::string text, read_with_fallback(file));
    return std::string(base::trimmed(text));
}

}  // namespace cli
