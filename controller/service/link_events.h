#pragma once
#include "controller/service/events.h"

namespace controller {

/// Adds the changes of links and their topics. The values of options are left out.
void add_link_events(const metadata::Delta&, const metadata::Image& after, const std::string& cause,
                     Events&);

}  // namespace controller
