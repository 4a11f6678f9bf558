#pragma once
#include <string_view>

namespace raft {

/// Whether a configuration, which Configuration::decode can't read, is in a format that only a
/// newer version of Moldau knows. check() gives kUnimplemented for a message with one.
bool is_newer_configuration(std::string_view bytes);

}  // namespace raft
