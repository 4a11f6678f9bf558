#pragma once
#include <chrono>

#include "broker/services.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"

namespace broker::rpc {

/// Appends a batch that this broker has built, with acks=all, here or on the partition's leader.
/// It is not retried, and it may be in the log despite an error. `done` runs on the shard of
/// `local`, possibly inside the call.
void produce_as_broker(Services&, Local& local, const metadata::Topic&, const metadata::Partition&,
                       base::Bytes batch, std::chrono::milliseconds timeout,
                       base::Function<void(const kafka::Error&)> done);

}  // namespace broker::rpc
