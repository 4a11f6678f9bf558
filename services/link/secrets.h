// Encrypts the passwords and keys among a link's options, so that the metadata holds none of them
// in plain text. See decision 55.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/config/dynamic_configs.h"
#include "common/kafka/messages/common.h"

namespace links {

/// Rejects a client's value that has the encrypted form. Otherwise a user could copy one from a
/// backup, and have a broker decrypt it and send it to a server of their own.
base::Status check_not_encrypted(const std::vector<kafka::ConfigValue>& options);

/// `new_salt` returns a text that it has never returned before, without a '$'.
void encrypt_secrets(std::vector<kafka::ConfigValue>& options, std::string_view key,
                     const std::function<std::string()>& new_salt);

/// Values in plain text stay as they are. `key` is empty if the broker has none.
/// kFailedPrecondition names the option and the remedy.
base::Result<config::Configs> decrypt_secrets(config::Configs options, std::string_view key);

/// The secrets that are stored in plain text, by name.
std::vector<std::string> plain_text_secrets(const config::Configs& options);
/// Names them, and the remedy.
std::string plain_text_warning(const std::string& link, const std::vector<std::string>& secrets);

}  // namespace links
