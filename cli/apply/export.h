#pragma once
#include "cli/apply/resources.h"

namespace cli::apply {

/// Whether a user or a client id is really called `<default>`. A file would mean all others by
/// that.
bool has_ambiguous_name(const rights::QuotaEntity&);

/// These sections as a document for parse_manifest(), in a stable order.
Json export_document(const ClusterState&, const Sections&);

}  // namespace cli::apply
