#include "common/security/identity/plain.h"

#include "common/security/identity/crypto.h"

namespace identity {

base::Result<PlainLogin> parse_plain(std::string_view message) {
    constexpr size_t kMaxPlainBytes = 64u << 10;
    const size_t first = message.find('\0');
    const size_t second = first == std::string_view::npos ? first : message.find('\0', first + 1);
    if (message.size() > kMaxPlainBytes || second == std::string_view::npos ||
        message.find('\0', second + 1) != std::string_view::npos)
        return base::invalid("the message of PLAIN is malformed: it has to have three parts");
    const std::string_view authzid = message.substr(0, first);
    PlainLogin login{std::string(message.substr(first + 1, second - first - 1)),
                     std::string(message.substr(second + 1))};
    if (login.user.empty()) return base::invalid("the message of PLAIN has no user name");
    if (login.password.empty()) return base::invalid("the message of PLAIN has no password");
    if (!authzid.empty() && authzid != login.user)
        return base::invalid("a client can't act for another user: authzid must be the user name");
    return login;
}

std::string to_message(const PlainLogin& login) {
    return '\0' + login.user + '\0' + login.password;
}

bool has_password(const JaasLogin& listener, const PlainLogin& login) {
    const std::string* expected = listener.find("user_" + login.user);
    // Compare hashes, so that timing does not reveal the password's length either.
    const bool same = same_secret(digest(Hash::sha256, login.password),
                                  digest(Hash::sha256, expected != nullptr ? *expected : ""));
    return same && expected != nullptr && !expected->empty();
}

}  // namespace identity
