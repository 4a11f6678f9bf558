#pragma once
#include "broker/settings.h"
#include "common/metadata/image.h"
#include "replication/move_options.h"

namespace broker {

/// The options for moves between this broker's log directories, from an image and its settings.
replication::MoveOptions move_options(const metadata::Image&, const Settings&);

}  // namespace broker
