#pragma once
#include <cstdint>

#include "broker/console/json.h"
#include "metadata/image.h"

/// The cluster as its metadata has it, for the console.
namespace broker::console {

/// Whether this broker would learn of a change in the cluster.
struct Contact {
    int32_t controller = -1;  // the active one; -1: none is known
    bool in_session = true;

    /// The metadata may be outdated: brokers that it shows in service may be dead.
    bool stale() const { return controller < 0 || !in_session; }
};

/// Brokers and what they have to do, and what is wrong, with what to do about it.
http::Response overview(const metadata::Image&, const config::Configs& static_configs,
                        const Contact&);

}  // namespace broker::console
