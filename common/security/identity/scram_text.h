#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace identity {

/// Decodes a name in a SASL message, where =2C is a comma and =3D an equals sign. Returns nullopt
/// for any other =, for control characters, and for an empty name.
std::optional<std::string> from_saslname(std::string_view text);
std::string to_saslname(std::string_view name);

/// Consumes `key` and the value up to the next comma; nullopt if `text` does not start with `key`.
std::optional<std::string_view> take_attribute(std::string_view& text, std::string_view key);

/// Consumes "n,[a=authzid]," (no channel binding) from a client's first message. Returns the
/// authzid, which may be empty, or nullopt if the message starts differently.
std::optional<std::string> take_gs2_header(std::string_view& message);

}  // namespace identity
