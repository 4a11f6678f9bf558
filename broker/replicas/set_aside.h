#pragma once
#include "common/config/view.h"
#include "common/metadata/image.h"
#include "replication/set_aside/options.h"

namespace broker {

/// The limits on this broker's set-aside records, from an image and its static configs.
replication::set_aside::Options set_aside_options(const metadata::ImagePtr&, base::BrokerId self,
                                                  const config::Configs& static_configs);

}  // namespace broker
