#pragma once
#include <cstdint>
#include <optional>
#include <string>

namespace io {

/// The name of this machine, as `hostname` prints it; "localhost" if it has none.
std::string host_name();
/// Differs after every boot of every machine; empty if it is unknown.
std::string boot_id();
/// HOST:PORT, with an IPv6 address in brackets.
std::string host_port(const std::string& host, uint16_t port);
/// The host of that: "10.0.0.7" of "10.0.0.7:41234", "::1" of "[::1]:41234".
std::string host_of(const std::string& host_port);
std::optional<uint16_t> port_of(const std::string& host_port);

/// How many processors' time the control groups of this process allow it (a pod's CPU limit, docker
/// --cpus), which may be a part of one. `root`: where proc/ and sys/ are.
std::optional<double> cpu_limit(const std::string& root = "/");

/// The bytes of memory that they allow it (a pod's memory limit, docker --memory, MemoryMax=).
std::optional<uint64_t> memory_limit(const std::string& root = "/");

/// How many threads of this process can run at once: one for each processor that it may use, or
/// fewer under a limit; at least one.
unsigned usable_cores();

}  // namespace io
