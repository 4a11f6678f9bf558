// ListGroups silently omits the groups that a user may not describe. DescribeGroups denies even a
// group that does not exist, so a made-up name shows whether a link can miss any.
#pragma once
#include <string>
#include <vector>

#include "common/config/link_options.h"
#include "common/kafka/messages/describe_groups.h"

namespace links {

/// Names one group for each included pattern. Any broker can respond.
kafka::DescribeGroupsRequest group_probe(const config::NameFilter&);
/// The patterns whose group was denied.
std::vector<std::string> denied_patterns(const config::NameFilter&,
                                         const kafka::DescribeGroupsResponse&);

}  // namespace links
