#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace kafka_client {

struct Endpoint {
    std::string host;
    uint16_t port = 0;

    /// HOST:PORT, with an IPv6 address in brackets.
    std::string text() const;
    bool operator==(const Endpoint&) const = default;
};

/// Parses "HOST:PORT[,HOST:PORT]…". IPv6 hosts are in brackets, and the default port is 9092.
/// Fails with kInvalidArgument.
base::Result<std::vector<Endpoint>> parse_endpoints(const std::string& text);

}  // namespace kafka_client
