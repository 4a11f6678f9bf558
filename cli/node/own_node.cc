#include "cli/node/own_node.h"

#include "common/config/view.h"

namespace cli {

namespace {

bool any_address(const std::string& host) {
    return host.empty() || host == "0.0.0.0" || host == "::";
}

}  // namespace

base::Result<OwnNode> own_node(const config::ServerProperties& properties) {
    const auto configs = properties.configs();
    const config::ConfigView view(configs);
    OwnNode out;
    out.id = static_cast<int32_t>(view.broker_int("node.id"));
    out.broker = !properties.listeners.empty();
    if (!out.broker) return out;
    const auto& listener = properties.listeners.front();
    if (listener.port == 0)
        return base::invalid("node " + std::to_string(out.id) +
                             " draws the port of its first listener when it starts\nName the "
                             "broker and its address instead: ID -b HOST:PORT");
    out.address = {any_address(listener.host) ? "127.0.0.1" : listener.host, listener.port};
    return out;
}

}  // namespace cli
