#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "cli/node/image_sources.h"
#include "common/base/text_file.h"
#include "common/config/listener_key.h"

namespace cli {

namespace {

/// A variable of Apache's and Confluent's images that names a file in /etc/kafka/secrets.
struct SecretVariable {
    const char* name;
    const char* option;
    bool has_password;  // the option is the file's content, not its path
};
constexpr SecretVariable kSecretVariables[] = {
    {"KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location", false},
    {"KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password", true},
    {"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password", true},
    {"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location", false},
    {"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password", true},
};

bool has_tls_listener(const ImageSources& sources) {
    return std::ranges::any_of(sources.listeners(), [](const auto& listener) {
        return config::uses_tls(listener.protocol);
    });
}

base::Status apply_secret(ImageSources& sources, const SecretVariable& secret) {
    ASSIGN_OR_RETURN(const auto file, sources.consume(secret.name));
    if (!file || !has_tls_listener(sources)) return base::ok();
    const std::string path = sources.path("/etc/kafka/secrets/" + *file);
    std::error_code error;
    if (!std::filesystem::exists(path, error)) {
        // The images skip these variables for some listener names, so files often have both forms.
        if (sources.option(secret.option)) return base::ok();
        // The value is not shown: a password is often written where its file's name belongs.
        return base::precondition(absl::StrCat(
            secret.name, " names no readable file in /etc/kafka/secrets: mount the file there, or ",
            "set ", secret.option, " instead"));
    }
    const auto value = secret.has_password ? base::read_first_line(path) : path;
    if (!value.ok())
        return base::precondition(absl::StrCat(secret.name, ": ", base::message(value.status())));
    sources.set(secret.option, *value);
    return base::ok();
}

bool has_any_option(const ImageSources& sources, std::initializer_list<const char*> keys) {
    return std::ranges::any_of(keys,
                               [&](const char* key) { return sources.option(key).has_value(); });
}

/// Points the ssl.* options to Bitnami's certs/. Returns false if it has no key store of that type.
bool apply_bitnami_stores(ImageSources& sources, bool pem,
                          const std::optional<std::string>& truststore) {
    const std::string extension = pem ? "pem" : "jks";
    const auto keystore = sources.bitnami_file("certs/kafka.keystore." + extension);
    if (!keystore) return false;
    if (!has_any_option(sources,
                        {"ssl.keystore.location", "ssl.keystore.key", "ssl.key.location"})) {
        sources.set(pem ? "ssl.certificate.location" : "ssl.keystore.location", *keystore);
        if (pem)
            sources.set("ssl.key.location",
                        std::filesystem::path(*keystore).replace_extension("key").string());
    }
    // Set even if the file is missing: otherwise all of the system's authorities would be trusted.
    const auto beside =
        std::filesystem::path(*keystore).replace_filename("kafka.truststore." + extension);
    if (!has_any_option(sources, {"ssl.truststore.certificates", "ssl.ca.location"}))
        sources.set_default(
            "ssl.truststore.location",
            truststore.value_or(sources.bitnami_file("certs/kafka.truststore." + extension)
                                    .value_or(beside.string())));
    return true;
}

base::Status apply_bitnami_client_auth(ImageSources& sources, bool has_stores) {
    ASSIGN_OR_RETURN(const auto client_auth, sources.consume("KAFKA_TLS_CLIENT_AUTH"));
    // Unlike Kafka, that image requires client certificates by default.
    if (client_auth || has_stores)
        sources.set_default("ssl.client.auth", client_auth.value_or("required"));
    for (const auto& listener : sources.listeners()) {
        ASSIGN_OR_RETURN(
            const auto own,
            sources.consume("KAFKA_TLS_" + absl::AsciiStrToUpper(listener.name) + "_CLIENT_AUTH"));
        if (own)
            sources.set_default(config::ListenerKey{listener.name, "", "ssl.client.auth"}.text(),
                                *own);
    }
    return base::ok();
}

base::Status apply_bitnami_tls(ImageSources& sources) {
    ASSIGN_OR_RETURN(const auto type, sources.consume("KAFKA_TLS_TYPE"));
    ASSIGN_OR_RETURN(const auto truststore, sources.consume("KAFKA_TLS_TRUSTSTORE_FILE"));
    ASSIGN_OR_RETURN(const auto password, sources.consume("KAFKA_CERTIFICATE_PASSWORD"));
    const bool pem = absl::AsciiStrToUpper(type.value_or("JKS")) == "PEM";
    const bool has_stores = apply_bitnami_stores(sources, pem, truststore);
    if (password) {
        sources.set_default("ssl.key.password", *password);
        if (!pem) sources.set_default("ssl.keystore.password", *password);
        if (!pem) sources.set_default("ssl.truststore.password", *password);
    }
    return apply_bitnami_client_auth(sources, has_stores);
}

}  // namespace

base::Status apply_image_tls(ImageSources& sources) {
    for (const SecretVariable& secret : kSecretVariables)
        RETURN_IF_ERROR(apply_secret(sources, secret));
    return has_tls_listener(sources) ? apply_bitnami_tls(sources) : base::ok();
}

}  // namespace cli
