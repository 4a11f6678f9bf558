#include "broker/requests/known_leaders.h"

#include <memory>
#include <utility>
#include <vector>

#include "broker/replicas/metadata_follower.h"
#include "broker/requests/cluster_view.h"
#include "common/io/shard.h"
#include "replication/partitions.h"

namespace broker {

namespace {

bool is_isolated(const replication::Partition* partition) {
    return partition != nullptr && partition->leading() &&
           (!partition->serving() || partition->thawed());
}

/// A broker often lacks its session because it is overloaded, and all clients then ask for their
/// topics. So the work must not grow with the partitions of other topics.
std::vector<base::TopicPartition> isolated_on(replication::Partitions& partitions,
                                              const io::Shard& shard, const NamedTopics& topics) {
    std::vector<base::TopicPartition> found;
    if (!topics) {
        partitions.each(shard, [&](const auto& id, size_t, const auto* partition) {
            if (is_isolated(partition)) found.push_back(id);
        });
        return found;
    }
    for (const auto& topic : *topics)
        for (const auto& row : topic->partitions) {
            const base::TopicPartition id{topic->id, row->index};
            if (&partitions.home(id) != &shard) continue;
            const auto partition = partitions.find(id);
            if (partition.ok() && is_isolated(*partition)) found.push_back(id);
        }
    return found;
}

void find_isolated(const CallPtr& call, NamedTopics topics, base::Function<void()> done) {
    if (in_session(*call)) return done();
    struct Pending {
        size_t shards;
        const NamedTopics topics;  // all shards read it
        base::Function<void()> done;
    };
    auto& shards = call->services.shards;
    auto pending = std::make_shared<Pending>(shards.count(), std::move(topics), std::move(done));
    for (size_t i = 0; i < shards.count(); ++i)
        shards.at(i).post([call = call, pending, &shard = shards.at(i)]() mutable {
            auto found = isolated_on(call->services.partitions, shard, pending->topics);
            auto& home = call->local.shard;
            home.post(
                [call = std::move(call), pending = std::move(pending), found = std::move(found)] {
                    call->isolated.insert(found.begin(), found.end());
                    if (--pending->shards == 0) pending->done();
                });
        });
}

}  // namespace

bool elections_awaited(const Call& call) {
    return differs(call, config::Difference::wait_for_election) &&
           call.services.metadata.elections().any();
}

void when_leaders_known(const CallPtr& call, std::set<base::BrokerId> leaders, NamedTopics topics,
                        base::Function<void()> done) {
    if (leaders.empty()) return find_isolated(call, std::move(topics), std::move(done));
    call->services.metadata.elections().when_over(
        std::move(leaders), call->local.shard,
        [call, topics = std::move(topics), done = std::move(done)]() mutable {
            find_isolated(call, std::move(topics), std::move(done));
        });
}

}  // namespace broker
