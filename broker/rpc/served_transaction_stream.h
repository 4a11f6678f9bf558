#pragma once
#include "broker/rpc/calls.h"
#include "common/io/transport/direct/service.h"

namespace broker::rpc {

/// Serves proto/transaction_stream.proto on the shard of `calls`, until the connection ends or the
/// broker stops. May be called from any thread.
void serve_transaction_stream(Calls& calls, Pass, transport::DirectSocket);

}  // namespace broker::rpc
