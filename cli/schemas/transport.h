#pragma once
#include <chrono>
#include <functional>
#include <string>

#include "cli/schemas/settings.h"
#include "common/base/status.h"

namespace cli {

struct RegistryRequest {
    std::string method;
    std::string path;  // with its query, encoded
    std::string body = {};
};

struct RegistryResponse {
    int status = 0;
    std::string body;
};

/// Sends one request to the node at `url`, and blocks. kUnavailable and kDeadlineExceeded: another
/// node may respond.
using RegistryTransport = std::function<base::Result<RegistryResponse>(
    const std::string& url, const RegistryRequest&, std::chrono::milliseconds timeout)>;

/// Keeps connections open, and follows no redirects. For one thread.
RegistryTransport curl_transport(const RegistrySettings&);

}  // namespace cli
