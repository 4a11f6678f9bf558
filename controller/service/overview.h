#pragma once
#include "controller/service/core.h"
#include "kafka/messages/overview.h"

namespace controller {

/// The controller must be active.
kafka::Overview overview_of(Service::Core&);

}  // namespace controller
