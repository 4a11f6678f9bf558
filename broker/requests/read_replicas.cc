#include "broker/requests/read_replicas.h"

#include "common/base/contains.h"

namespace broker {

std::vector<base::BrokerId> replicas_in_rack(const std::string& rack, const metadata::Image& image,
                                             const metadata::Partition& partition,
                                             base::BrokerId self) {
    std::vector<base::BrokerId> out;
    for (const auto id : partition.isr)
        if (image.active(id) && image.broker(id)->rack == rack) out.push_back(id);
    if (base::contains(out, self)) out.clear();
    return out;
}

base::BrokerId preferred_read_replica(const std::vector<base::BrokerId>& replicas,
                                      const replication::Partition& partition,
                                      base::Offset offset) {
    base::BrokerId best{-1};
    base::Offset max_offset = offset - 1;
    for (const auto id : replicas) {
        const auto held = partition.replica().held_and_synced(id).first;
        if (!partition.replica().attached(id) || held <= max_offset) continue;
        best = id;
        max_offset = held;
    }
    return best;
}

}  // namespace broker
