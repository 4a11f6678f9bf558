#pragma once
#include <memory>

#include "broker/access/access.h"
#include "broker/settings.h"
#include "common/base/status.h"
#include "common/io/transport/security.h"

namespace broker {

/// Mutual TLS between nodes, using the controller listener's keys and following their renewals.
/// Null if that listener does not use TLS. `access` must outlive the result.
base::Result<std::shared_ptr<transport::Security>> node_security(const Settings&, const Access&);

}  // namespace broker
