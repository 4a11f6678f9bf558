#pragma once
#include <cstddef>
#include <memory>
#include <vector>

#include "broker/console/json.h"
#include "broker/monitor/cluster_json.h"
#include "common/base/status.h"
#include "common/metadata/image.h"

namespace broker::console {

using TopicList = std::vector<std::shared_ptr<const metadata::Topic>>;

struct TopicPage {
    TopicList topics;   // in name order
    bool more = false;  // more topics follow the last one
    size_t hidden = 0;  // matching topics omitted by `internal=hide`
};

/// `query` may have `topic`, an exact name; `find`, a case-insensitive substring;
/// `state=unhealthy`; `internal=hide`; `after`, a name; and `limit`, 100 by default and at most
/// 500. Topics that `is_visible` rejects are left out.
base::Result<TopicPage> select_topics(const metadata::Image&, const config::Configs& static_configs,
                                      const Query& query, const monitor::Sees& is_visible);

/// Lists the topics with the state of their partitions. If there are more, `next` is the value to
/// pass as `after`.
http::Response topics(const metadata::Image&, const config::Configs& static_configs,
                      const TopicPage&);

}  // namespace broker::console
