#include "broker/network/client_ports.h"

#include "spdlog/spdlog.h"

namespace broker {

base::Status ClientPorts::set_open(bool open) {
    if (open != closed_.has_value()) return base::ok();
    if (open) {
        spdlog::info("event loops respond again, accepting connections of clients");
        return io::listen_again(*std::exchange(closed_, std::nullopt));
    }
    spdlog::warn("an event loop is blocked, closing all connections of clients");
    closed_ = io::shut_down_sockets(io::own_descriptors(), ports_);
    return base::ok();
}

}  // namespace broker
