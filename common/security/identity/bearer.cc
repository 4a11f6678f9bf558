#include "common/security/identity/bearer.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "common/security/identity/scram_text.h"

namespace identity {
namespace {

constexpr char kSeparator = '\x01';
constexpr size_t kMaxBearerBytes = 512u << 10;

base::Status malformed_bearer(const char* reason) {
    return base::invalid(std::string("the first message of OAUTHBEARER is malformed: ") + reason);
}

bool is_bearer_key(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, absl::ascii_isalpha);
}

bool is_bearer_value(std::string_view text) {
    return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
        return (c >= ' ' && c < '\x7f') || c == '\t' || c == '\r' || c == '\n';
    });
}

/// Extracts TOKEN from "Bearer TOKEN"; empty for any other scheme.
std::string_view bearer_token_of(std::string_view value) {
    const std::string_view scheme = value.substr(0, value.find(' '));
    if (!absl::EqualsIgnoreCase(std::string(scheme), "bearer")) return {};
    value.remove_prefix(scheme.size());
    value.remove_prefix(std::min(value.find_first_not_of(' '), value.size()));
    return value;
}

}  // namespace

base::Result<BearerLogin> parse_bearer(std::string_view message) {
    if (message.size() > kMaxBearerBytes) return malformed_bearer("it is longer than 512 KiB");
    const auto authzid = take_gs2_header(message);
    if (!authzid || !message.starts_with(kSeparator))
        return malformed_bearer("it must begin with n,,^A");
    message.remove_prefix(1);
    BearerLogin login;
    login.authzid = *authzid;
    while (!message.starts_with(kSeparator)) {
        const size_t end = message.find(kSeparator);
        if (end == std::string_view::npos) return malformed_bearer("it must end with ^A^A");
        const std::string_view pair = message.substr(0, end);
        message.remove_prefix(end + 1);
        const std::string_view key = pair.substr(0, pair.find('='));
        if (!is_bearer_key(key) || key.size() == pair.size() ||
            !is_bearer_value(pair.substr(key.size() + 1)))
            return malformed_bearer("a part of it is no key=value");
        if (!login.extensions.emplace(key, pair.substr(key.size() + 1)).second)
            return malformed_bearer("a key is there twice");
    }
    if (message.size() != 1) return malformed_bearer("something follows its end");
    const auto auth = login.extensions.extract("auth");
    if (auth.empty()) return malformed_bearer("it has no auth=Bearer");
    login.token = bearer_token_of(auth.mapped());
    if (login.token.empty()) return malformed_bearer("auth must be Bearer and a token");
    return login;
}

std::string to_message(const BearerLogin& login) {
    std::string message = "n,";
    if (!login.authzid.empty()) message += "a=" + to_saslname(login.authzid);
    message += std::string(",") + kSeparator + "auth=Bearer " + login.token + kSeparator;
    for (const auto& [key, value] : login.extensions)
        message.append(key).append("=").append(value).push_back(kSeparator);
    return message + kSeparator;
}

base::Result<std::string> BearerServer::respond(std::string_view message) {
    const State now = state_;
    state_ = State::failed;
    if (now == State::refused) return error_;
    if (now != State::first) return base::invalid("a message of OAUTHBEARER after the last one");
    ASSIGN_OR_RETURN(const BearerLogin login, parse_bearer(message));
    auto verified = verify_(login.token);
    if (verified.ok() && !login.authzid.empty() && login.authzid != verified->principal)
        verified =
            base::invalid("a client can't act for another user: authzid must be the token's");
    if (!verified.ok()) {
        error_ = verified.status();
        state_ = State::refused;
        return std::string(R"({"status":"invalid_token"})");
    }
    token_ = *std::move(verified);
    state_ = State::done;
    return std::string();
}

}  // namespace identity
