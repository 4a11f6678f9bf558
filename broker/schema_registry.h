#pragma once
#include <cstdint>
#include <memory>

#include "broker/access/principal.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "services/registry/core/state.h"
#include "services/registry/formats/schema.h"

namespace http {
struct Request;
struct Response;
}  // namespace http

namespace broker {

namespace metrics {
struct RegistryFigures;
}

/// This broker's copy of the schema registry, which exists whether or not it has a port. All
/// methods are thread-safe. Each callback is called once, within seconds, on any thread and
/// possibly inline, so it should only post. When the broker stops, they get errors before its
/// shards stop.
class SchemaRegistry {
  public:
    virtual ~SchemaRegistry() = default;

    /// Handles one request of the REST API with the principal's permissions. It uses the request's
    /// method, raw_target, body and peer.
    virtual void handle(const http::Request&, std::shared_ptr<const Principal>,
                        base::Function<void(http::Response)> done) = 0;

    /// The state as far as it has been replayed; null until it has caught up once. Takes a lock.
    virtual registry::Snapshot snapshot() const = 0;
    /// Increases after snapshot() has changed. Takes no lock.
    virtual uint64_t version() const = 0;
    /// Delivers a state with every change that was acknowledged before this call.
    virtual void catch_up(base::Function<void(base::Result<registry::Snapshot>)> done) = 0;
    /// Parses a version of the snapshot on the registry's worker, which has a cache.
    virtual void parse(registry::Snapshot, const registry::Version&,
                       base::Function<void(base::Result<registry::SchemaPtr>)> done) = 0;

    virtual metrics::RegistryFigures figures() const = 0;
};

}  // namespace broker
