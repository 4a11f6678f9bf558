#pragma once
#include <span>

namespace cli {

/// Overwrites the values of secret options (`--set ssl.key.password=…`) in this process's own
/// arguments, which every user of the machine can read in the process list. Call it after parsing.
void hide_secret_arguments(std::span<char* const> arguments);

}  // namespace cli
