#pragma once
#include <map>
#include <memory>

#include "common/base/ids.h"
#include "common/kafka/messages/report_load.h"

namespace balancer {

/// The newest report of each broker. Only in the active controller's memory, so any may be missing.
using Loads = std::map<base::BrokerId, std::shared_ptr<const kafka::ReportLoadRequest>>;

}  // namespace balancer
