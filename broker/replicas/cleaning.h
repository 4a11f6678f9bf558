#pragma once
#include "common/config/view.h"
#include "common/metadata/image.h"
#include "replication/cleaning_options.h"

namespace broker {

/// This broker's compaction options, from an image and its static configs.
replication::CleaningOptions cleaning_options(const metadata::Image&, base::BrokerId self,
                                              const config::Configs& static_configs);

}  // namespace broker
