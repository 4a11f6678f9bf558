#pragma once
#include "common/kafka/messages/overview.h"
#include "controller/service/core.h"

namespace controller {

/// The controller must be active.
kafka::Overview overview_of(Service::Core&);
/// The time to record for a topic that is deleted now. If clocks differ, it errs on the late side.
base::TimestampMs deletion_time(Service::Core&);

}  // namespace controller
