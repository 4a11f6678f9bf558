#pragma once
#include "cli/client/access.h"
#include "cli/client/kafka_client.h"

namespace cli {

/// Authenticates the connection with the configured SASL mechanism. Returns kFailedPrecondition,
/// with a remedy, if the broker rejects the login.
base::Status log_in(Connection& connection, const Access& access, Deadline deadline);

}  // namespace cli
