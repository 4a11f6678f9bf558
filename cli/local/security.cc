#include "cli/local/security.h"

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "cli/local/properties.h"
#include "cli/node/certificates.h"
#include "cli/terminal/files.h"
#include "common/base/text_file.h"
#include "common/base/utf8.h"
#include "common/config/server_properties.h"
#include "common/io/shard.h"
#include "common/kafka_client/secret.h"
#include "spdlog/fmt/fmt.h"

namespace cli::local {
namespace {

constexpr const char* first_user = "admin";
constexpr const char* mechanism = "SCRAM-SHA-256";
/// All brokers share this name, so none needs to know how many there are.
constexpr const char* node_name = "moldau-node";
constexpr const char* token_key_variable = "MOLDAU_DELEGATION_TOKEN_SECRET_KEY";
constexpr const char* link_key_variable = "MOLDAU_LINK_SECRET_KEY";

base::Status ensure_key_file(const std::string& path) {
    if (std::filesystem::exists(path)) return base::ok();
    return write_file(path, kafka_client::random_secret() + "\n", secret_mode);
}

/// Java reads properties as ISO 8859-1, so other characters need the escapes that JSON has too.
std::string ascii_escaped(const std::string& path) {
    if (!base::valid_utf8(path)) return path;
    const std::string quoted = nlohmann::json(path).dump(-1, ' ', /*ensure_ascii=*/true);
    return quoted.substr(1, quoted.size() - 2);
}

}  // namespace

bool Security::is_enabled() const { return std::filesystem::exists(Authority::key_path(path_)); }

base::Result<std::string> Security::first_password() const {
    if (!std::filesystem::exists(users_path())) {
        const std::string password = kafka_client::random_secret();
        RETURN_IF_ERROR(
            write_file(users_path(), absl::StrCat(first_user, "=", password, "\n"), secret_mode));
        return password;
    }
    ASSIGN_OR_RETURN(const std::string text, base::read_text_file(users_path()));
    ASSIGN_OR_RETURN(const auto users, config::parse_properties(text));
    for (const auto& user : users)
        if (user.key == first_user) return user.value;
    return base::precondition(absl::StrCat(users_path(), " has no ", first_user));
}

base::Status Security::write_client_settings() const {
    ASSIGN_OR_RETURN(const std::string password, first_password());
    const std::string text = absl::StrCat(
        "# For clients of this cluster: moldau, Kafka's tools (--command-config) and programs in "
        "Java.\n"
        "security.protocol=SASL_SSL\n"
        "ssl.truststore.type=PEM\n"
        "ssl.truststore.location=",
        ascii_escaped(Authority::trust_path(path_)),
        "\n"
        "ssl.keystore.type=PEM\n"
        "ssl.keystore.location=",
        ascii_escaped(admin_path()), "\nsasl.mechanism=", mechanism,
        "\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "
        "username=\"",
        first_user, "\" password=\"", password, "\";\n");
    return write_file(client_path(), text, secret_mode);
}

base::Status Security::rebase_client_settings() const {
    ASSIGN_OR_RETURN(const std::string text, base::read_text_file(client_path()));
    const std::string trusted = property_value(text, "ssl.truststore.location");
    const std::string origin = trusted.substr(0, trusted.rfind('/'));
    const bool is_generated =
        trusted == Authority::trust_path(origin) &&
        property_value(text, "ssl.keystore.location") == Security(origin).admin_path();
    if (origin == path_ || !is_generated) return base::ok();
    // Releases up to 0.3.0 did not escape it.
    const std::string escaped = rebase_paths(text, origin, ascii_escaped(origin));
    return write_file(client_path(),
                      rebase_paths(escaped, ascii_escaped(origin), ascii_escaped(path_)),
                      secret_mode);
}

base::Status Security::enable() const {
    if (!std::filesystem::exists(client_path())) RETURN_IF_ERROR(write_client_settings());
    RETURN_IF_ERROR(rebase_client_settings());
    RETURN_IF_ERROR(ensure_key_file(token_key_path()));
    // The authority comes last, because its key marks the setup as complete.
    ASSIGN_OR_RETURN(const Authority authority, Authority::open(path_, io::wall_clock()));
    return authority.ensure_certified({first_user, {}}, admin_path(), io::wall_clock()).status();
}

base::Result<std::vector<std::string>> Security::broker_options(const BrokerFolder& folder,
                                                                const std::string& host) const {
    ASSIGN_OR_RETURN(const Authority authority, Authority::open(path_, io::wall_clock()));
    std::vector<std::string> hosts{"localhost", "127.0.0.1", "::1"};
    if (!host.empty()) {
        hosts.push_back(host);
        std::error_code none_yet;  // the last certificate may be for another host
        std::filesystem::remove(folder.certificate_path(), none_yet);
    }
    RETURN_IF_ERROR(
        authority.ensure_certified({node_name, hosts}, folder.certificate_path(), io::wall_clock())
            .status());
    return std::vector<std::string>{
        "listener.security.protocol.map=CONTROLLER:SSL,SASL_SSL:SASL_SSL",
        "ssl.keystore.location=" + folder.certificate_path(),
        "ssl.truststore.location=" + Authority::trust_path(path_),
        "sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        absl::StrCat("super.users=User:", first_user, ";User:CN=", first_user,
                     ";User:CN=", node_name),
        "initial.users.file=" + users_path(),
    };
}

/// The user's own variables take precedence.
base::Result<std::vector<std::string>> Security::broker_environment() const {
    RETURN_IF_ERROR(ensure_key_file(link_key_path()));
    std::vector<std::string> out;
    const auto add = [&out](const char* variable, const std::string& path) {
        const std::string file_variable = absl::StrCat(variable, "_FILE");
        const bool is_set =
            std::getenv(variable) != nullptr || std::getenv(file_variable.c_str()) != nullptr;
        if (!is_set && std::filesystem::exists(path))
            out.push_back(absl::StrCat(file_variable, "=", path));
    };
    add(link_key_variable, link_key_path());
    if (is_enabled()) add(token_key_variable, token_key_path());
    return out;
}

base::Result<Access> Security::access() const {
    return is_enabled() ? read_access(client_path()) : Access{};
}

base::Result<std::string> Security::client_settings(const std::string& bootstrap) const {
    ASSIGN_OR_RETURN(const Access settings, access());
    static constexpr std::string_view text = R"(kafka-python:
  KafkaProducer(bootstrap_servers='{bootstrap}',
                security_protocol='SASL_SSL', ssl_cafile='{ca}',
                sasl_mechanism='{mechanism}', sasl_plain_username='{user}',
                sasl_plain_password='{password}')
librdkafka (confluent-kafka, kcat -F):
  bootstrap.servers={bootstrap}
  security.protocol=SASL_SSL
  ssl.ca.location={ca}
  sasl.mechanism={mechanism}
  sasl.username={user}
  sasl.password={password}
Java:
  {properties}
)";
    return fmt::format(
        text, fmt::arg("bootstrap", bootstrap), fmt::arg("ca", Authority::trust_path(path_)),
        fmt::arg("mechanism", settings.mechanism), fmt::arg("user", settings.user),
        fmt::arg("password", settings.secret), fmt::arg("properties", client_path()));
}

}  // namespace cli::local
