#pragma once
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "services/share/state/requests.h"

/// ShareState of proto/broker.proto, which brokers send to share coordinators.
namespace broker::rpc {

class Forwarder;

/// The limit for one message.
inline constexpr size_t max_share_state_requests = 1000;

/// The response to the request at `index` in the call.
struct ShareStateResult {
    size_t index = 0;
    share::state::Response response;
};

/// `on_results` reports results as they arrive, and `done` is called after the last of them. Both
/// run on `from`.
void call_share_coordinator(Forwarder&, io::Shard& from, base::BrokerId coordinator,
                            const std::vector<const share::state::Request*>&,
                            std::chrono::milliseconds timeout,
                            base::Function<void(std::vector<ShareStateResult>)> on_results,
                            base::Function<void(const base::Status&)> done);

// Message codecs. Malformed input yields kInvalidArgument, and an unknown operation kUnimplemented.

std::string encode(const std::vector<const share::state::Request*>&);
std::string encode(const std::vector<ShareStateResult>&);
base::Result<std::vector<share::state::Request>> read_share_state_requests(base::View);
base::Result<std::vector<ShareStateResult>> read_share_state_results(base::View);

}  // namespace broker::rpc
