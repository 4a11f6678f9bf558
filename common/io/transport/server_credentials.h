#pragma once
#include <memory>

#include "common/base/status.h"

namespace grpc {
class ServerCredentials;
}

namespace transport {

class Security;

/// Credentials for one port; plaintext if the argument is null. Each new connection uses the
/// current keys, and unauthorized calls are rejected before they reach a service. Fails with
/// kFailedPrecondition if there is no key or no trusted authority.
base::Result<std::shared_ptr<grpc::ServerCredentials>> server_credentials(
    std::shared_ptr<const Security>);

}  // namespace transport
