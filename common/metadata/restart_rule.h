#pragma once
#include <algorithm>
#include <cstdint>
#include <vector>

#include "common/config/min_isr.h"

namespace metadata {

/// What a partition would come to if one broker stopped now.
enum class Restart : uint8_t {
    harmless,      // enough others are in sync for acks=all
    blocked,       // too few would be: it is worth waiting until more are
    unreplicated,  // it lies on that broker alone, which no waiting changes
};

/// `min_isr` is min.insync.replicas, which may be larger than the partition has replicas. A broker
/// out of the ISR is no loss to it. Ids are whatever the caller has them in.
template <class Id>
Restart restart_of(Id broker, const std::vector<Id>& replicas, const std::vector<Id>& isr,
                   int64_t min_isr) {
    if (replicas.size() == 1 && replicas.front() == broker) return Restart::unreplicated;
    if (std::find(isr.begin(), isr.end(), broker) == isr.end()) return Restart::harmless;
    const auto rest = static_cast<int64_t>(isr.size()) - 1;
    return rest < config::min_isr_in_force(min_isr, replicas.size()) ? Restart::blocked
                                                                     : Restart::harmless;
}

}  // namespace metadata
