#pragma once
#include <string>
#include <vector>

#include "broker/settings.h"

namespace broker {

/// A security gap in a node's configuration.
struct Exposure {
    std::string kind;     // stable, for scripts: "no-tls"
    std::string subject;  // the listener or option that it concerns
    std::string risk;
    std::string remedy;

    std::string text() const { return subject + ": " + risk + "; " + remedy; }
};

/// Lists the gaps in a validated configuration. It does not see the state that the cluster stores,
/// such as ACLs.
std::vector<Exposure> find_exposures(const Settings&);
/// Checks the modes of the files that the configuration names, and so may block.
std::vector<Exposure> find_readable_secrets(const config::Configs&);

/// A node that restricts its clients must not leave records and SCRAM verifiers to every user of
/// the machine. Before any thread starts, as the mask can only be read by changing it.
void restrict_new_files(const Settings&);

}  // namespace broker
