#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/tls/context.h"

namespace io::tls {

/// Returns the value of an ssl.* option, or nullopt if it is not set.
using Options = std::function<std::optional<std::string>(std::string_view option)>;

/// The TLS setup of a listener or client, read from the ssl.* options and the files they name. Keys
/// and certificates are accepted under Java's names (ssl.keystore.location,
/// ssl.truststore.location, …) and librdkafka's (ssl.key.location, ssl.certificate.location,
/// ssl.ca.location).
struct Material {
    std::optional<identity::Identity> identity;  // nullopt: no key is configured
    Config config;                               // everything but the identity
    std::vector<std::string> files;              // the files read, which may be renewed
};

/// Fails with kInvalidArgument, which names the option, the file and the remedy, but no secret.
base::Result<Material> read_material(const Options&, base::TimestampMs now);

/// Fails with kInvalidArgument, which names the invalid option.
base::Result<std::shared_ptr<const Context>> context_of(Material&);

}  // namespace io::tls
