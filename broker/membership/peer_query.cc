#include "broker/membership/peer_query.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "common/io/run_on.h"

namespace broker {

JoinReplies query_peers(controller::rpc::Client& client, io::Shard& home,
                        const std::vector<VoterSettings>& peers,
                        const controller::rpc::JoinRequest& request,
                        std::function<bool(const controller::rpc::JoinReply&)> sufficient) {
    using Reply = base::Result<controller::rpc::JoinReply>;
    struct Query {
        size_t left;
        std::function<bool(const controller::rpc::JoinReply&)> sufficient;
        base::Function<void(JoinReplies)> done;
        JoinReplies replies = {};

        void add(int32_t id, const Reply& reply) {
            if (left == 0) return;
            replies.emplace(id, reply);
            left = reply.ok() && sufficient && sufficient(*reply) ? 0 : left - 1;
            if (left == 0) done(std::move(replies));
        }
    };
    if (peers.empty()) return {};
    return io::wait_for<JoinReplies>([&](auto done) {
        auto query =
            std::make_shared<Query>(Query{peers.size(), std::move(sufficient), std::move(done)});
        home.post([&, query] {
            for (const auto& peer : peers)
                client.join(
                    peer.address, peer.id.value, request, std::chrono::seconds(1),
                    [query, id = peer.id.value](const Reply& reply) { query->add(id, reply); });
        });
    });
}

controller::rpc::JoinRequest probe_request(const raft::Member& self, const Settings& settings) {
    return {self, settings.cluster.address, "", settings.cluster.controller};
}

std::vector<VoterSettings> known_peers(const Settings& settings,
                                       const raft::Configuration& logged) {
    std::vector<VoterSettings> peers = settings.cluster.voters;
    for (const auto& [member, address] : logged.members())
        if (std::ranges::count(peers, base::BrokerId{member.id}, &VoterSettings::id) == 0)
            peers.push_back({.id = {member.id}, .address = address});
    std::erase_if(peers, [&](const VoterSettings& peer) { return peer.id == settings.id; });
    return peers;
}

}  // namespace broker
