#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/config/server_properties.h"

namespace config {

constexpr const char* kProtocols = "listener.security.protocol.map";

struct ListenerUri {
    std::string name;
    std::string host;
    uint16_t port = 0;
};
/// `NAME://host:port`, with the host in brackets if it is IPv6, or left out.
base::Result<ListenerUri> parse_listener(std::string_view text);

/// The names, in capitals, in a list of NAME://host:port, NAME:PROTOCOL or NAME.
std::vector<std::string> listener_names(const std::string& list);

/// What others are told of where this node listens.
struct ToldListeners {
    std::string advertised;                   // advertised.listeners; empty: not set
    std::string controller;                   // controller.listener.names
    bool broker = true;                       // process.roles: whether clients are served
    std::optional<uint16_t> controller_port;  // this node's in controller.quorum.voters
};
/// What `listeners` means where it is not set: all addresses, at the ports that others are told, or
/// else at 9092 and 19092. Without a port a controller listener that has a name of its own is not
/// meant: whoever names it lists it.
std::string implied_listeners(const ToldListeners&);

/// The options that say where to listen.
struct ListenerOptions {
    std::string listeners;
    std::optional<std::string> advertised;
    std::string protocols;   // listener.security.protocol.map
    std::string controller;  // controller.listener.names
    bool broker = true;      // process.roles: whether clients are served
    bool alone = false;      // a broker and the only controller: it needs no controller listener
    bool implied = false;    // `listeners` is from implied_listeners()
};
struct Listeners {
    std::vector<ListenerConfig> clients;
    /// Of those that `controller` names the first that there is; others of them are not opened.
    std::optional<ListenerConfig> controller;
    /// The controller listener that a node alone leaves closed, as it can't be secured as
    /// configured.
    std::string closed_controller;
};
/// The listeners to open: none twice by name or address, none that advertises an address that
/// nobody can connect to, and a controller listener in the open only where that is said or the
/// others are too. The message begins with the option that is at fault.
base::Result<Listeners> resolve_listeners(const ListenerOptions&);

/// Has all listeners for clients advertise one address, HOST:PORT (single.endpoint), as `broker`
/// writes it: with other letters of the host in capitals than other brokers, which DNS does not
/// mind. librdkafka before 2.10 takes brokers for one that have the same address, and finds no
/// leader then.
base::Status advertise_one_address(const std::string& address, int32_t broker,
                                   std::vector<ListenerConfig>& clients);

/// Parses the value of `option`, `host:port` or `https://host:port`; nullopt if it is empty.
base::Result<std::optional<ListenerConfig>> resolve_http(const std::string& option,
                                                         const std::string& text);

}  // namespace config
