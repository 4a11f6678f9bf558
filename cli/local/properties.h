#pragma once
#include <string>

#include "cli/local/folder.h"

// The paths in a local cluster's properties files are absolute, so that other programs can use the
// files. They are rewritten when the cluster starts in another directory.
namespace cli::local {

/// Replaces the directory `from` in every value or list item that is a path below it.
std::string rebase_paths(const std::string& properties, const std::string& from,
                         const std::string& to);

/// Whether the cluster was moved or copied since this broker last started.
bool is_relocated(const BrokerFolder&);

/// Creates the broker's server.properties, or updates it and keeps the user's edits.
/// kFailedPrecondition: the folder is a copy that would share a log directory with its original.
base::Status write_properties(const BrokerFolder&, bool controller);

/// The last value of a key in the text of a properties file; empty if there is none.
std::string property_value(const std::string& properties, const std::string& key);
/// The same for the meta.properties of a log directory.
std::string meta_property(const std::string& log_dir, const std::string& key);

}  // namespace cli::local
