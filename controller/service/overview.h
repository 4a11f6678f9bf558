#pragma once
#include "controller/service/core.h"
#include "kafka/messages/overview.h"

namespace controller {

/// The controller must be active.
kafka::Overview overview_of(Service::Core&);
/// The time that most nodes' clocks have reached; this node's while too few have reported.
base::TimestampMs cluster_time(Service::Core&);

}  // namespace controller
