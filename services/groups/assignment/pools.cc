#include "services/groups/assignment/pools.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

namespace groups::assignment {

namespace {

struct PooledTopic {
    int32_t partitions = 0;
    std::vector<size_t> subscribers;
    size_t pool = 0;
    size_t first = 0;  // the place of its partition 0 in the pool
};
using PooledTopics = std::map<base::TopicId, PooledTopic>;

void add_previous(const Member& member, size_t index, const PooledTopics& topics,
                  std::vector<Pool>& pools) {
    for (const auto& [id, partition] : member.previous) {
        if (!std::binary_search(member.topics.begin(), member.topics.end(), id)) continue;
        const auto& topic = topics.at(id);
        if (partition < 0 || partition >= topic.partitions) continue;
        pools[topic.pool].previous[topic.first + static_cast<size_t>(partition)].push_back(index);
    }
}

}  // namespace

std::vector<size_t> by_next_heartbeat(const Input& input) {
    std::vector<size_t> order(input.members.size());
    std::iota(order.begin(), order.end(), size_t{0});
    std::stable_sort(order.begin(), order.end(), [&](size_t a, size_t b) {
        return input.members[a].heartbeat_due_ms < input.members[b].heartbeat_due_ms;
    });
    return order;
}

std::vector<Pool> pools_of(const Input& input) {
    const auto order = by_next_heartbeat(input);
    PooledTopics topics;
    for (const auto& [id, count] : input.partition_counts) topics[id].partitions = count;
    for (const size_t member : order)
        for (const auto& id : input.members[member].topics)
            topics.at(id).subscribers.push_back(member);

    std::vector<Pool> pools;
    std::map<std::vector<size_t>, size_t> pool_of_subscribers;
    for (auto& [id, topic] : topics) {
        if (topic.subscribers.empty() || topic.partitions <= 0) continue;
        const auto [known, is_new] =
            pool_of_subscribers.try_emplace(std::move(topic.subscribers), pools.size());
        if (is_new) pools.push_back({.subscribers = known->first});
        topic.pool = known->second;
        auto& pool = pools[topic.pool];
        topic.first = pool.partitions.size();
        for (int32_t partition = 0; partition < topic.partitions; ++partition)
            pool.partitions.push_back({id, partition});
        pool.previous.resize(pool.partitions.size());
    }
    for (const size_t member : order) add_previous(input.members[member], member, topics, pools);

    std::stable_sort(pools.begin(), pools.end(), [](const Pool& a, const Pool& b) {
        return a.subscribers.size() < b.subscribers.size();
    });
    return pools;
}

}  // namespace groups::assignment
