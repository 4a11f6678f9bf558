#pragma once
#include <optional>

#include "common/kafka/fault_rule.h"
#include "common/kafka/header.h"
#include "common/metadata/image.h"

// Decodes the requests that a kafka::FaultRule can match by name, or fail.
namespace broker {

/// Returns no facts for another API, or for a malformed request.
kafka::RequestFacts facts_of(const kafka::Request&, const metadata::Image&);

/// The response in which all of the request fails with `error`. Returns nothing if the request gets
/// no response: Kafka closes the connection when a produce with acks=0 fails.
std::optional<kafka::Encoded> error_response(const kafka::Request&, kafka::ErrorCode error);

}  // namespace broker
