#pragma once
#include <string>

namespace cli {

/// Returns 144 random bits as 24 letters, digits, '-' and '_', for passwords and nonces.
std::string random_secret();

}  // namespace cli
