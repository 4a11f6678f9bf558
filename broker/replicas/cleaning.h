#pragma once
#include "config/view.h"
#include "metadata/image.h"
#include "replication/cleaning_options.h"

namespace broker {

/// How the broker whose static configs these are compacts its logs, by an image.
replication::CleaningOptions cleaning_options(const metadata::Image&, base::BrokerId self,
                                              const config::Configs& statics);

}  // namespace broker
