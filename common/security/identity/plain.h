#pragma once
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/security/identity/jaas.h"

namespace identity {

/// SASL PLAIN (RFC 4616): a single message with the user and password in clear text.
struct PlainLogin {
    std::string user;
    std::string password;
};
base::Result<PlainLogin> parse_plain(std::string_view message);
std::string to_message(const PlainLogin&);

/// Whether the listener's JAAS text has this user with this password: user_anna="secret". Takes the
/// same time for an unknown user.
bool has_password(const JaasLogin& listener, const PlainLogin& login);

}  // namespace identity
