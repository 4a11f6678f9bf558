#include "cli/local/port_claim.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <random>

#include "absl/strings/str_cat.h"
#include "cli/local/port.h"

namespace cli::local {

/// The lock is an abstract Unix socket: like a port, it belongs to the network namespace, is
/// shared by all users, and is released when the process ends.
bool PortClaim::claim(uint16_t port) {
    const int lock = locks_.emplace_back(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)).get();
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    absl::StrCat("moldau-port-", port).copy(name.sun_path + 1, sizeof name.sun_path - 1);
    return bind(lock, reinterpret_cast<sockaddr*>(&name), sizeof name) == 0 &&
           port_is_free(port).ok();
}

bool PortClaim::claim_range(int first, int last) {
    for (int each = first; each <= last; ++each) {
        const auto port = static_cast<uint16_t>(each);
        if (!claim(port) || !claim(controller_port(port)) || !claim(http_port(port)) ||
            !claim(usual_registry_port(port)))
            return false;
    }
    return true;
}

base::Result<PortClaim> PortClaim::assign_free_ports(std::vector<Member>& all) {
    if (PortClaim kept; std::ranges::all_of(all, [&](const Member& member) {
            const uint16_t port = member.settings.port;
            return port != 0 && kept.claim(port) && kept.claim(member.settings.controller_port) &&
                   kept.claim(http_port(port));
        }))
        return kept;

    // Below the ephemeral range even with 10,000 added for controllers, so that no outgoing
    // connection takes the port of a broker that is down.
    constexpr int lowest = 13'000, highest = 20'900, attempts = 200;
    // The distance from other clusters, whose brokers may be down or not added yet.
    constexpr int margin = 8;
    std::mt19937 random(std::random_device{}());
    for (int attempt = 0; attempt < attempts; ++attempt) {
        const int first = std::uniform_int_distribution(lowest, highest)(random);
        PortClaim out;
        if (!out.claim_range(first - margin, first + all.back().folder.id() + margin)) continue;
        for (Member& member : all)
            set_kafka_port(member.settings, static_cast<uint16_t>(first + member.folder.id()));
        return out;
    }
    return base::precondition(absl::StrCat("found no free ports from ", lowest, " to ", highest,
                                           "\nStop other clusters, or name a port with --port."));
}

}  // namespace cli::local
