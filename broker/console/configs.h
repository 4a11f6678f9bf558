#pragma once
#include "broker/console/session.h"

namespace broker::console {

/// Describes the configs of `topic` or `broker`, with the documentation and source of each value.
void describe_configs(const Session&, const Query&, Reply);

}  // namespace broker::console
