#pragma once
#include <cstdint>

#include "broker/console/json.h"
#include "metadata/image.h"

/// The console's overview of the cluster, based on the metadata.
namespace broker::console {

/// Whether this broker would learn of a change in the cluster.
struct ControllerContact {
    int32_t controller = -1;  // the active one; -1: none is known
    bool in_session = true;

    /// The metadata may be outdated: brokers that it shows in service may be dead.
    bool stale() const { return controller < 0 || !in_session; }
};

/// Lists the brokers with their load, and the cluster's problems with advice on each.
http::Response overview(const metadata::Image&, const config::Configs& static_configs,
                        const ControllerContact&);

}  // namespace broker::console
