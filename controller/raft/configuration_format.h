#pragma once
#include <string_view>

namespace raft {

/// Whether a configuration that Configuration::decode rejects is in the format of a newer version
/// of Moldau. check() returns kUnimplemented for a message that carries one.
bool is_newer_configuration(std::string_view bytes);

}  // namespace raft
