#pragma once
#include <cstdint>
#include <string>

#include "base/status.h"
#include "cli/client/kafka_client.h"
#include "cli/terminal/common.h"

namespace cli::trial {

/// The node whose controller is active. Without a quorum, as with ZooKeeper, that is the broker
/// which Metadata names; elsewhere it names any. kAborted: none is active now.
/// kFailedPrecondition: nobody tells this user.
base::Result<int32_t> active_controller(KafkaClient&);

/// Whether a broker there is the active controller, which else can't be hit.
base::Result<bool> is_controlled_by_broker(const Common&);

/// Its requests go to the active controller, or to a broker that forwards them: brokers with
/// ZooKeeper forward none. Until the deadline of `client`, whose cluster it is.
base::Result<KafkaClient> client_of_controller(KafkaClient& client, const Common&);

/// What nobody tells the lab of the controllers, and what to do about it; empty: all is told.
std::string unseen_of_controllers(KafkaClient&);

}  // namespace cli::trial
