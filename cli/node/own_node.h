#pragma once
#include <cstdint>

#include "cli/client/socket.h"
#include "common/base/status.h"
#include "common/config/server_properties.h"

namespace cli {

/// A node as others on its machine reach it.
struct OwnNode {
    int32_t id = 0;
    bool broker = true;  // false: it serves no clients, and has no address for them
    Endpoint address;
};
/// kInvalidArgument: its port is drawn when it starts, so that nobody knows it before.
base::Result<OwnNode> own_node(const config::ServerProperties&);

}  // namespace cli
