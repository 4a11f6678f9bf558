#pragma once

#include "common/base/contains.h"
#include "common/base/ids.h"
#include "common/metadata/image.h"

/// Helpers that classify changes of a partition's metadata.
namespace broker::metrics {

/// Infers from the new state why a replica left the ISR: "fenced", "shutdown", "moved", or
/// "lagging" if the leader removed it.
inline const char* isr_shrink_reason(const metadata::Image& image, const metadata::Partition& after,
                                     base::BrokerId id) {
    const auto* broker = image.broker(id);
    if (!base::contains(after.replicas, id)) return "moved";
    if (broker == nullptr || broker->fenced) return "fenced";
    return broker->in_controlled_shutdown ? "shutdown" : "lagging";
}

}  // namespace broker::metrics
