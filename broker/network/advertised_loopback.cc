#include "broker/network/advertised_loopback.h"

#include "common/io/host.h"
#include "common/io/loopback.h"

namespace broker {

std::optional<std::string> advertised_loopback(const ListenerSettings& listener,
                                               const std::string& client) {
    if (!io::is_loopback(listener.advertised_host) || io::is_loopback(client)) return std::nullopt;
    return "a client from " + client + " is told to connect to " +
           io::host_port(listener.advertised_host, listener.advertised_port) +
           ", which is its own machine. Unless that port is forwarded to this broker, set "
           "advertised.listeners=" +
           listener.name + "://HOST:" + std::to_string(listener.advertised_port) +
           ", with a name of this machine that clients can resolve";
}

}  // namespace broker
