#pragma once
#include <cstdint>
#include <string>

#include "cli/client/kafka_client.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

namespace lab {

/// Returns the node of the active controller. Without a quorum, as with ZooKeeper, that is the
/// broker that Metadata names; with a quorum, Metadata names an arbitrary one. kAborted: no
/// controller is active. kFailedPrecondition: the cluster does not reveal it to this user.
base::Result<int32_t> active_controller(cli::KafkaClient&);

/// Whether the active controller is also a broker. If not, faults can't target it.
base::Result<bool> is_controller_a_broker(const cli::Common&);

/// Returns a client whose requests reach the active controller, directly or through a broker that
/// forwards them (brokers with ZooKeeper don't). It has the cluster and the deadline of `client`.
base::Result<cli::KafkaClient> connect_to_controller(cli::KafkaClient& client, const cli::Common&);

/// A warning with advice if the lab can't observe the controllers; otherwise empty.
std::string controller_visibility_warning(cli::KafkaClient&);

}  // namespace lab
