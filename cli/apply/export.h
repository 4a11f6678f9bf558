#pragma once
#include "cli/apply/resources.h"

namespace cli::apply {

/// These sections as a document for parse_manifest(), in a stable order.
Json export_document(const ClusterState&, const Sections&);

}  // namespace cli::apply
