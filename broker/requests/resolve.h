#pragma once
#include <memory>
#include <string_view>
#include <vector>

#include "broker/requests/call.h"
#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"

namespace broker {

/// How a request names a topic: by id in the newer versions, by name in the older.
struct TopicRef {
    std::string_view name;
    base::TopicId id;
    bool by_id = false;
};

/// What requests call the same differently.
template <class Topic>
std::string_view name_of(const Topic& topic) {
    if constexpr (requires { topic.name; }) return topic.name;
    else return topic.topic;
}

/// A partition that this broker leads, as far as metadata knows, or why it can't serve it.
struct Resolved {
    kafka::ErrorCode error = kafka::ErrorCode::none;  // 3, 6, 74, 75 or 100
    std::shared_ptr<const metadata::Topic> topic;     // null if unknown
    base::TopicPartition id;
    base::BrokerId leader{-1};  // with error 6: where to go instead
    base::LeaderEpoch leader_epoch = -1;
};

std::shared_ptr<const metadata::Topic> find_topic(const metadata::Image&, const TopicRef&);
/// `newest`: in which others may lead already.
Resolved resolve(const metadata::Image&, const metadata::Image& newest, const TopicRef&,
                 base::PartitionIndex, base::BrokerId self);
/// The same for a client that says in which leader epoch it is. As in Kafka
/// (Partition.getLocalLog), whoever has a replica first tells of another epoch, 74 or 75, and only
/// then that it does not lead.
Resolved resolve(const metadata::Image&, const metadata::Image& newest, const TopicRef&,
                 base::PartitionIndex, base::BrokerId self, base::LeaderEpoch asked);

/// The partition of this internal topic that holds a group or a transactional id, by how many the
/// topic has: brokers may be configured with other numbers. -1: there is no such topic.
base::PartitionIndex coordinating_partition(const metadata::Image&, std::string_view internal,
                                            std::string_view id);

/// The epoch that a client believes in against ours: 74 if it is older, 75 if newer; -1: not said.
kafka::ErrorCode check_epoch(base::LeaderEpoch asked, base::LeaderEpoch ours);

/// Adds where the caller's listener reaches `leader`, for a response that sends a client there
/// (KIP-951); once for each broker.
template <class NodeEndpoint>
void add_endpoint(std::vector<NodeEndpoint>& to, const Call& call, base::BrokerId leader) {
    const auto* node = call.local.image->broker(leader);
    const auto* endpoint = node != nullptr ? node->endpoint(call.listener) : nullptr;
    if (endpoint == nullptr) return;
    for (const auto& known : to)
        if (known.node_id == leader.value) return;
    to.push_back({leader.value, endpoint->host, endpoint->port, node->rack});
}

}  // namespace broker
