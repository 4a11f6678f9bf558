#pragma once
#include <string>

namespace kafka_client {

/// Returns 144 random bits as 24 letters, digits, '-' and '_', for passwords and nonces.
std::string random_secret();

}  // namespace kafka_client
