#include "common/kafka_client/secret.h"

#include <openssl/rand.h>

#include <array>

#include "absl/strings/escaping.h"
#include "common/base/check.h"

namespace kafka_client {

std::string random_secret() {
    std::array<unsigned char, 18> bytes{};
    CHECK(RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) == 1);
    return absl::WebSafeBase64Escape({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

}  // namespace kafka_client
