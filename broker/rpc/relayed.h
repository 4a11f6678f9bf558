#pragma once
#include <memory>

#include "broker/peers/relayed_client.h"
#include "broker/rpc/reactors.h"
#include "common/base/function.h"
#include "common/io/socket.h"

namespace broker::rpc {

/// Takes a Relay's connection, on the shard of its calls.
using TakeRelayed = base::Function<void(std::unique_ptr<io::Stream>, const RelayedClient&)>;

/// Owns itself until gRPC is done with it.
BidiReactor* take_relay(AdmittedCall, TakeRelayed);

}  // namespace broker::rpc
