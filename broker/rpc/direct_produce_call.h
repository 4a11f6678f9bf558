#pragma once
#include "broker/rpc/calls.h"
#include "common/io/transport/direct/service.h"

namespace broker::rpc {

/// Serves one ProduceStream on the socket, which the shard of `calls` reads and writes itself
/// (decision 60). May be called from any thread.
void serve_produce_stream(Calls& calls, Pass, Client, transport::DirectSocket);

}  // namespace broker::rpc
