#pragma once
#include <string>
#include <vector>

#include "cli/cluster/offsets.h"
#include "cli/links/link_requests.h"

namespace cli {

using Reversals = std::vector<kafka::AlterLinkRequest::Reversal>;

/// The topics that the other cluster has copied from `our_cluster` and then cut over, according to
/// its `links`. Fails if there are none.
base::Result<Reversals> find_reversals(const std::vector<DescribedLink>& links,
                                       const std::string& our_cluster, const config::NameFilter&);

/// The writable topics of this cluster's `link`, which return to the ends of their cut-over. Fails
/// if there are none, or if the source can't continue one. `source_links`: empty for Kafka.
base::Result<Reversals> find_cut_overs(const DescribedLink& link, const std::string& our_cluster,
                                       const kafka::MetadataResponse& source,
                                       const std::vector<DescribedLink>& source_links,
                                       const config::NameFilter&);

}  // namespace cli
