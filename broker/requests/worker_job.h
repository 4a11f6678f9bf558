#pragma once
#include <cstddef>

#include "broker/requests/call.h"
#include "common/base/function.h"

namespace broker {

/// A larger request may have so many entries that decoding them would take a long turn.
inline constexpr size_t kMaxDecodedBytesOnShard = 128 << 10;

/// Runs on any thread, and returns what is left to do on the shard.
using WorkerJob = base::Function<base::Function<void()>()>;

/// Runs the job on the request worker, or in a later turn of the call's shard if the worker rejects
/// it. The job is destroyed on that shard. Its time counts against the client's request quota.
void run_on_worker(CallPtr, WorkerJob);

}  // namespace broker
