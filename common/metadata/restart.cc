#include "common/metadata/restart.h"

#include "common/metadata/partition_state.h"
#include "common/metadata/restart_rule.h"

namespace metadata {

RestartCheck check_restart(const Image& image, const config::Configs& static_configs,
                           base::BrokerId id) {
    const PartitionStates states(image, static_configs);
    RestartCheck out;
    for (const auto& [name, topic] : image.topics()) {
        for (const auto& p : topic->partitions) {
            const int min_isr = states.of(*topic, *p).min_isr;
            const auto verdict = restart_of(id, p->replicas, p->isr, min_isr);
            if (verdict == Restart::unreplicated) ++out.unreplicated;
            if (verdict == Restart::blocked)
                out.blocked_by.push_back({name, p->index, p->isr, min_isr});
        }
    }
    return out;
}

}  // namespace metadata
