#pragma once
#include <cstdint>
#include <map>
#include <set>

#include "common/base/ids.h"
#include "common/config/view.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"
#include "replication/streams/quotas.h"

namespace broker {

/// What images say of throttled replicas to the broker that leads some of them: see
/// replication::streams::Throttles.
class Throttled {
  public:
    using Inflows = std::map<base::TopicPartition, int64_t>;

    /// `statics` outlives this.
    Throttled(base::BrokerId self, const config::Configs& statics)
        : self_(self), statics_(statics) {}

    /// Each image in its order, with what leads to it. Whether now() is another than before.
    bool take(const metadata::Image&, const metadata::Delta&);
    /// The bytes per second that producers have lately written to each partition, for the same
    /// result.
    bool set_inflows(const metadata::Image&, Inflows);
    const replication::streams::Throttles& now() const { return now_; }

  private:
    bool update(const metadata::Image&);
    replication::streams::Throttles made(const metadata::Image&) const;
    void add_moves(const metadata::Image&, replication::streams::Throttles&) const;

    const base::BrokerId self_;
    const config::Configs& statics_;
    std::set<base::TopicId> topics_;         // that name replicas
    std::set<base::TopicPartition> moving_;  // by the balancer
    Inflows inflows_;
    replication::streams::Throttles now_;
};

}  // namespace broker
