#pragma once
#include <memory>

#include "broker/access/principal.h"
#include "broker/settings.h"
#include "common/config/view.h"
#include "common/io/http/server.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace broker {

/// console.write: whether the console may change anything.
inline bool console_writes(const Settings& settings) {
    return config::ConfigView(settings.static_configs).broker_bool("console.write");
}

/// Handles /console and the paths below it for the monitor's HTTP server. All methods run on the
/// monitor's shard.
class ConsoleHandler {
  public:
    virtual ~ConsoleHandler() = default;

    /// Whether the path needs no authentication, because it reveals nothing about the cluster.
    virtual bool is_public(const std::string& path) const = 0;
    /// `request.certificate` is no longer valid at this point.
    virtual void handle(const http::Request& request, std::shared_ptr<const Principal>,
                        http::Server::Reply) = 0;
    /// Delivers a new image. The first call has an empty delta.
    virtual void on_image(const metadata::ImagePtr&, const metadata::Delta&) = 0;
    /// The active controller; -1 if none is known.
    virtual void set_controller(int32_t id) = 0;
    /// See Registration::on_session.
    virtual void set_in_session(bool) = 0;
    /// The broker's components are about to be destroyed, and must not be used after this call.
    virtual void detach() = 0;
};

}  // namespace broker
