#pragma once
#include "common/kafka/messages/delete_topics.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Adds the changes of the links whose topics the decision deletes. A topic that was cut over stays
/// deleted. A read-only one is copied again, from the link's `start`.
void record_deleted_copies(const metadata::Image&, Decision<kafka::DeleteTopicsResponse>&);

}  // namespace controller
