#pragma once
#include <cstdint>
#include <map>
#include <memory>

#include "broker/registry/logins.h"
#include "broker/registry/service.h"

namespace broker {
class AimedFaults;
}

namespace broker::schemas {

/// Serves the REST API at schema.registry.listener, on a thread of its own. It must outlive the
/// threads on which the service responds.
class Listener {
  public:
    /// The settings must have that listener. kFailedPrecondition if it can't be bound. `trail` is
    /// null if auditing is off, and `faults` unless the cluster is for tests.
    static base::Result<std::unique_ptr<Listener>> start(const Settings&, const Access&, Service&,
                                                         std::shared_ptr<audit::Trail> trail,
                                                         const AimedFaults* faults);
    ~Listener();

    /// Closes all connections. Not from a shard.
    void stop();
    uint16_t port() const { return server_->port(); }

  private:
    Listener(const Settings&, const Access&, Service&, std::shared_ptr<audit::Trail>);
    void on_request(const http::Request&, http::Server::Reply);
    void respond(uint64_t id, http::Response);

    Service& service_;
    const AimedFaults* faults_ = nullptr;
    const std::unique_ptr<io::Shards> shards_;
    // On the shard:
    std::unique_ptr<Logins> logins_;
    /// Kept here, because a reply holds its connection, which other threads must not destroy.
    std::map<uint64_t, http::Server::Reply> replies_;
    size_t max_requests_ = 0;  // a request outlives a connection that the server closes
    uint64_t next_id_ = 0;

    std::unique_ptr<http::Server> server_;
};

}  // namespace broker::schemas
