// Preloaded into a broker's process (LD_PRELOAD), this library delays each lookup of a host name.
// IP addresses need no name server, and are not delayed.
//
// DNS_SHIM_FILE names a file with two 64-bit numbers in native byte order: the delay in
// nanoseconds, which may change at any time, and the delay of the last lookup that had one.
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>

#include <chrono>
#include <thread>

#include "cli/lab/shims/shim.h"

namespace {

bool is_name(const char* host) {
    in6_addr address{};
    return host != nullptr && inet_pton(AF_INET, host, &address) != 1 &&
           inet_pton(AF_INET6, host, &address) != 1;
}

/// Ends early with the fault.
void sleep_while_slow() {
    static auto* const shared = lab::shim::map_shared_time("DNS_SHIM_FILE");
    if (shared == nullptr) return;
    constexpr std::chrono::milliseconds slice{50};
    const auto began = std::chrono::steady_clock::now();
    while (true) {
        const std::chrono::nanoseconds delay(shared->requested.load());
        if (std::chrono::steady_clock::now() - began >= delay) return;
        shared->applied.store(delay.count());
        std::this_thread::sleep_for(slice);
    }
}

}  // namespace

extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                           addrinfo** found) {
    using Lookup = int (*)(const char*, const char*, const addrinfo*, addrinfo**);
    static const auto look_up = lab::shim::next<Lookup>("getaddrinfo");
    if (is_name(host)) sleep_while_slow();
    return look_up(host, service, hints, found);
}
