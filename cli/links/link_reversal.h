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

struct ReversalCut {
    TopicPartition partition;
    OffsetRange offsets;
};
/// The offsets here that the other cluster never copied.
std::vector<ReversalCut> reversal_cuts(const Reversals&, const OffsetListing& here);

}  // namespace cli
