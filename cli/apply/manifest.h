#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "cli/apply/problems.h"
#include "cli/apply/resources.h"

namespace cli::apply {

/// Adds the resources of one file, with the passwords and schemas that it refers to.
void parse_manifest(std::string_view text, const std::string& file, Manifest& to, Problems&);

/// Reads files, the YAML files below folders, and standard input for "-". A user without a password
/// gets it from the file with their name in `password_dir`, if there is one.
base::Result<Manifest> load_manifest(const std::vector<std::string>& paths,
                                     const std::string& password_dir);

}  // namespace cli::apply
