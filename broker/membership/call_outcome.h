#pragma once
#include <string>

#include "common/base/status.h"
#include "common/kafka/errors.h"
#include "controller/rpc/messages.h"
#include "controller/service/service.h"

/// How the active controller's answer comes through another node: as it would come from one in this
/// process.
namespace broker {

using CallOutcome = kafka::Outcome<controller::Service::Answered<std::string>>;

controller::rpc::CallResult call_result(CallOutcome);
/// Of what Client::call tells. What the controller did not say itself is
///   41   the node could not be reached, has not answered, or is of another cluster: retry
///   42   the request is what no node sends
///   44   the request or its answer is larger than a message may be, or the node has too much to do
///   -1   the node and this one don't understand each other
CallOutcome call_outcome(base::Result<controller::rpc::CallResult>);

}  // namespace broker
