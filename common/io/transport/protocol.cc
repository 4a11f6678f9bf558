#include "common/io/transport/protocol.h"

#include <algorithm>

namespace transport {

namespace {

std::string describe_versions(const ProtocolPeer& speaker) {
    const auto& [min, max] = speaker.versions;
    return "node " + std::to_string(speaker.node) + " speaks " +
           (min == max ? "protocol version " + std::to_string(min)
                       : "protocol versions " + std::to_string(min) + " to " + std::to_string(max));
}

}  // namespace

base::Result<uint32_t> common_version(const ProtocolPeer& a, const ProtocolPeer& b) {
    const uint32_t newest = std::min(a.versions.max, b.versions.max);
    if (newest >= std::max(a.versions.min, b.versions.min)) return newest;
    const ProtocolPeer& older = a.versions.max < b.versions.max ? a : b;
    return base::precondition(describe_versions(a) + ", " + describe_versions(b) +
                              ": upgrade node " + std::to_string(older.node) +
                              " to a version of Moldau in between first");
}

}  // namespace transport
