#pragma once
#include <memory>

#include "broker/access/principal.h"
#include "broker/settings.h"
#include "config/view.h"
#include "io/http/server.h"
#include "metadata/delta.h"
#include "metadata/image.h"

namespace broker {

/// console.write: whether the console may change anything.
inline bool console_writes(const Settings& settings) {
    return config::ConfigView(settings.static_configs).broker_bool("console.write");
}

/// Has the console's paths, /console and those below it, which a monitor only serves. All of it
/// runs on the monitor's shard.
class Guest {
  public:
    virtual ~Guest() = default;

    /// Whether everybody may have what lies there, as it tells nothing of the cluster.
    virtual bool open_to_all(const std::string& path) const = 0;
    /// `request.certificate` is not there any more.
    virtual void answer(const http::Request& request, std::shared_ptr<const Who>,
                        http::Server::Reply) = 0;
    /// What the cluster is from now on. At first the delta is empty.
    virtual void take(const metadata::ImagePtr&, const metadata::Delta&) = 0;
    /// The active controller; -1: none is known.
    virtual void set_controller(int32_t id) = 0;
    /// See Registration::on_session.
    virtual void set_in_session(bool) = 0;
    /// The broker's parts go: it asks nothing of them any more.
    virtual void let_go() = 0;
};

}  // namespace broker
