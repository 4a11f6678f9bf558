#include "common/metadata/lost_replicas.h"

namespace metadata {

std::vector<LostReplica> lost_sole_replicas(const Delta& delta, const Image& after) {
    std::vector<LostReplica> out;
    for (const auto id : delta.brokers()) {
        const Broker* old = delta.base()->broker(id);
        const Broker* now = after.broker(id);
        if (now == nullptr || !now->new_disk || (old != nullptr && old->log_dirs == now->log_dirs))
            continue;
        for (const auto& [name, topic] : after.topics())
            for (const auto& partition : topic->partitions)
                if (partition->replicas.size() == 1 && partition->replicas.front() == id)
                    out.push_back({topic.get(), partition.get()});
    }
    return out;
}

}  // namespace metadata
