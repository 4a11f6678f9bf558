#pragma once
#include <chrono>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "services/share/leader/moves.h"

/// DrainSharePartitions of proto/broker.proto, which brokers send to a leader that is being moved.
namespace broker::rpc {

class Forwarder;

/// `done` runs on `from` once the leader has drained, or the call has failed.
void call_share_drain(Forwarder&, io::Shard& from, base::BrokerId leader, const share::Moves&,
                      std::chrono::milliseconds timeout, base::Function<void()> done);

/// Malformed input yields kInvalidArgument.
base::Result<share::Moves> read_share_drain_request(base::View);

}  // namespace broker::rpc
