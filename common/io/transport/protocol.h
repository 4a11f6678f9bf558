#pragma once
#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace transport {

/// The versions of a protocol between nodes that one node supports. The node that opens a stream
/// sends its range, the other responds with the newest common version, and neither sends anything
/// that this version lacks. A node that supports only one version sends no range.
struct ProtocolVersions {
    uint32_t min = 1;
    uint32_t max = 1;

    bool operator==(const ProtocolVersions&) const = default;
};

/// One side of a stream. `node` is used in error messages.
struct ProtocolPeer {
    int32_t node = 0;
    ProtocolVersions versions;
};

/// The newest version that both support. If there is none, kFailedPrecondition names the node that
/// is too old.
base::Result<uint32_t> common_version(const ProtocolPeer&, const ProtocolPeer&);

}  // namespace transport
