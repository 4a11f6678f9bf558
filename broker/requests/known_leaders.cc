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

std::vector<base::TopicPartition> isolated_on(const replication::Partitions& partitions,
                                              const io::Shard& shard) {
    std::vector<base::TopicPartition> found;
    partitions.each(shard, [&](const auto& id, size_t, const replication::Partition* partition) {
        if (partition == nullptr || !partition->leading()) return;
        if (!partition->serving() || partition->thawed()) found.push_back(id);
    });
    return found;
}

void find_isolated(const CallPtr& call, base::Function<void()> done) {
    if (in_session(*call)) return done();
    struct Pending {
        size_t shards;
        base::Function<void()> done;
    };
    auto& shards = call->services.shards;
    auto pending = std::make_shared<Pending>(Pending{shards.count(), std::move(done)});
    for (size_t i = 0; i < shards.count(); ++i)
        shards.at(i).post([call = call, pending, &shard = shards.at(i)]() mutable {
            auto found = isolated_on(call->services.partitions, shard);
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

void when_leaders_known(const CallPtr& call, std::set<base::BrokerId> leaders,
                        base::Function<void()> done) {
    if (leaders.empty()) return find_isolated(call, std::move(done));
    call->services.metadata.elections().when_over(
        std::move(leaders), call->local.shard,
        [call, done = std::move(done)]() mutable { find_isolated(call, std::move(done)); });
}

}  // namespace broker
