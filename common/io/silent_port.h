#pragma once
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "common/io/descriptor.h"

namespace io {

/// For tests: a reserved port on 127.0.0.1. It refuses connections until start_listening(), and
/// never sends anything.
class SilentPort {
  public:
    SilentPort() {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        auto* const any = reinterpret_cast<sockaddr*>(&address);
        CHECK(::bind(socket_.get(), any, size) == 0 &&
              ::getsockname(socket_.get(), any, &size) == 0);
        number_ = ntohs(address.sin_port);
    }

    /// Lets the kernel complete connections, as it does for a paused process.
    void start_listening() { CHECK(::listen(socket_.get(), 8) == 0); }
    /// The next connection; a closed descriptor if none arrives within 20 s.
    Descriptor accept() const {
        pollfd waiting{.fd = socket_.get(), .events = POLLIN, .revents = 0};
        const bool ready = ::poll(&waiting, 1, 20'000) == 1;
        return Descriptor(ready ? ::accept(socket_.get(), nullptr, nullptr) : -1);
    }

    uint16_t number() const { return number_; }
    std::string text() const { return "127.0.0.1:" + std::to_string(number_); }

  private:
    const Descriptor socket_{::socket(AF_INET, SOCK_STREAM, 0)};
    uint16_t number_ = 0;
};

}  // namespace io
