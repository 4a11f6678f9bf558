#pragma once
#include <cstddef>
#include <memory>
#include <vector>

#include "base/status.h"
#include "broker/console/json.h"
#include "broker/monitor/cluster_json.h"
#include "metadata/image.h"

namespace broker::console {

using TopicList = std::vector<std::shared_ptr<const metadata::Topic>>;

struct TopicPage {
    TopicList topics;   // in the order of their names
    bool more = false;  // follow the last one
    size_t hidden = 0;  // internal topics that match but for `internal=hide`
};

/// `query` may have `topic`, a whole name; `find`, a part of it in any letter case;
/// `state=unhealthy`; `internal=hide`; `after`, a name; and `limit`, 100 by default and at most
/// 500. Topics that `sees` rejects are left out.
base::Result<TopicPage> select_topics(const metadata::Image&, const config::Configs& static_configs,
                                      const Query& query, const monitor::Sees& sees);

/// The topics with the state of their partitions, and `next` for `after` if there are more.
http::Response topics(const metadata::Image&, const config::Configs& static_configs,
                      const TopicPage&);

}  // namespace broker::console
