#pragma once
#include "broker/settings.h"
#include "common/base/status.h"

namespace broker {

/// Runs the steps of Node::start() that read files: keys, certificates, users and meta.properties.
/// It writes nothing, takes no lock and opens no port, so the node may be running.
base::Status check_start(const Settings&);

}  // namespace broker
