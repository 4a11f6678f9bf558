#pragma once
#include <cstddef>

#include "broker/console/session.h"
#include "common/kafka/messages/describe_links.h"

/// Cluster links: their lag, their topics, and the partitions that have stopped.
namespace broker::console {

inline constexpr size_t max_listed_copies = 200;

/// All links, or the one that the query names as `link`, which also gets its topics.
void describe_links(const Session&, const Query&, Reply);
/// Unknown numbers are null. Topics with failed partitions come first, then those with most lag.
http::Response links_response(const kafka::DescribeLinksResponse&, bool with_topics);

}  // namespace broker::console
