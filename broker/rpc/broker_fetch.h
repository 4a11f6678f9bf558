#pragma once
#include <memory>

#include "broker/rpc/asks.h"
#include "broker/rpc/operation.h"
#include "common/base/bytes.h"

namespace broker::rpc {

struct Fetched {
    base::Bytes batches;
    base::Offset high_watermark = -1;
    base::Offset next_offset = 0;
};

/// Fetches batches for this broker's own use, here or from the partition's leader. It is retried
/// for up to `max_wait`. `operation` is set before `done` can run, and must be kept until that has
/// returned. `done` runs on the host's shard, possibly inside the call.
void fetch_as_broker(Host&, FetchAsk, std::shared_ptr<Operation>& operation,
                     base::Function<void(kafka::Outcome<Fetched>)> done);

/// Parses a FetchReply of the form BATCHES.
kafka::Outcome<Fetched> parse_fetched(grpc::ByteBuffer&);

}  // namespace broker::rpc
