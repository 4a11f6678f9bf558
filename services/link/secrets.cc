#include "services/link/secrets.h"

#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "common/config/link_options.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/encryption.h"

namespace links {

namespace {

constexpr char kSaltEnd = '$';

/// With the name, so that a value can't be moved to another option.
std::string salt_of_option(std::string_view salt, const std::string& name) {
    return std::string(salt) + kSaltEnd + name;
}

std::optional<std::string> decrypt_value(const std::string& name, std::string_view value,
                                         std::string_view key) {
    value.remove_prefix(config::kEncryptedPrefix.size());
    const size_t end = value.find(kSaltEnd);
    if (end == std::string_view::npos) return std::nullopt;
    const auto bytes = identity::from_base64(value.substr(end + 1));
    if (!bytes) return std::nullopt;
    return identity::decrypt(key, salt_of_option(value.substr(0, end), name), *bytes);
}

base::Status decryption_error(const std::string& name, bool has_key) {
    return base::precondition(
        "can't decrypt " + name + ", as " + config::kLinkSecretKey +
        (has_key ? " is not the key that encrypted it" : " is not set") +
        ". Set that key on all brokers, or run moldau link alter with --source-config again");
}

}  // namespace

base::Status check_not_encrypted(const std::vector<kafka::ConfigValue>& options) {
    for (const auto& option : options)
        if (option.value && config::is_encrypted_secret(option.name, *option.value))
            return base::invalid("a password or key can't be given in its encrypted form");
    return base::ok();
}

void encrypt_secrets(std::vector<kafka::ConfigValue>& options, std::string_view key,
                     const std::function<std::string()>& new_salt) {
    for (auto& option : options) {
        if (!option.value || !config::is_link_secret(option.name)) continue;
        const std::string salt = new_salt();
        const std::string bytes =
            identity::encrypt(key, salt_of_option(salt, option.name), *option.value);
        option.value =
            std::string(config::kEncryptedPrefix) + salt + kSaltEnd + absl::Base64Escape(bytes);
    }
}

base::Result<config::Configs> decrypt_secrets(config::Configs options, std::string_view key) {
    for (auto& [name, value] : options) {
        if (!config::is_encrypted_secret(name, value)) continue;
        auto text = decrypt_value(name, value, key);
        if (!text) return decryption_error(name, !key.empty());
        value = *std::move(text);
    }
    return options;
}

std::vector<std::string> plain_text_secrets(const config::Configs& options) {
    std::vector<std::string> names;
    for (const auto& [name, value] : options)
        if (config::is_link_secret(name) && !config::is_encrypted_secret(name, value))
            names.push_back(name);
    return names;
}

std::string plain_text_warning(const std::string& link, const std::vector<std::string>& secrets) {
    return "every node stores " + absl::StrJoin(secrets, ", ") + " in plain text. Set " +
           config::kLinkSecretKey +
           " on all brokers, and at metadata.version 13 or later run: moldau link alter " + link +
           " --source-config FILE";
}

}  // namespace links
