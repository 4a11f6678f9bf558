#pragma once
#include <functional>
#include <map>
#include <vector>

#include "broker/settings.h"
#include "common/io/shard.h"
#include "controller/raft/configuration.h"
#include "controller/rpc/client.h"

namespace broker {

/// By node id.
using JoinReplies = std::map<int32_t, base::Result<controller::rpc::JoinReply>>;

/// Sends the request to all peers at once. Blocks until each has responded or failed, which takes a
/// second at most, or until a response is `sufficient`.
JoinReplies query_peers(controller::rpc::Client&, io::Shard& home,
                        const std::vector<VoterSettings>& peers,
                        const controller::rpc::JoinRequest&,
                        std::function<bool(const controller::rpc::JoinReply&)> sufficient = {});

/// A join request that only asks for the peer's state: without a cluster id it admits no node.
controller::rpc::JoinRequest probe_request(const raft::Member& self, const Settings&);

/// The other configured voters, and the other members of `logged`.
std::vector<VoterSettings> known_peers(const Settings&, const raft::Configuration& logged);

}  // namespace broker
