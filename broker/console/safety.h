#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/io/http/server.h"

/// Keeps other sites that are open in the same browser from reading or writing through the console.
/// Pure.
namespace broker::console {

/// Applied to every response: a page may run only its own scripts, may contact no other origin, and
/// may not be framed.
http::Response with_security_headers(http::Response);

/// Guards against DNS rebinding where there is no log-in. A name that a third party owns may
/// resolve to this broker too, so the Host header (with or without a port) must be an IP address, a
/// name that can't be registered, or one of `known`.
bool is_trusted_host(const std::string& host, const std::vector<std::string>& known);

/// Returns why an anonymous client at `peer` (ADDRESS:PORT) may not read messages or make changes,
/// or nullopt if it may. `allow_remote` is console.messages. The port for probes and metrics is
/// often reachable more widely than the Kafka port.
std::optional<std::string> remote_access_error(const std::string& peer, bool allow_remote);

/// Returns why a write request may be a cross-site forgery, or nullopt if it is not.
std::optional<std::string> csrf_error(const http::Request&);

}  // namespace broker::console
