#pragma once
#include <string>
#include <vector>

#include "broker/settings.h"

namespace cli {

/// One way in which a node's configuration leaves it open.
struct Exposure {
    std::string kind;     // stable, for scripts: "no-tls"
    std::string subject;  // the listener or option that it concerns
    std::string risk;
    std::string remedy;
};

/// All that is still open in a checked configuration. Looks at the modes of the files that it
/// names; does not see what is stored in the cluster, such as ACLs.
std::vector<Exposure> find_exposures(const broker::Settings&);

}  // namespace cli
