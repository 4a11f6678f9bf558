#pragma once
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "absl/random/random.h"
#include "broker/settings.h"
#include "broker/shard/bucket_figures.h"
#include "broker/shard/coalesced_request.h"
#include "broker/shard/counters.h"
#include "broker/shard/decision_cache.h"
#include "broker/shard/departures.h"
#include "broker/shard/failing_partitions.h"
#include "broker/shard/fetch_session.h"
#include "broker/shard/link_figures.h"
#include "broker/shard/listing_queue.h"
#include "broker/shard/log_limiter.h"
#include "broker/shard/long_tasks.h"
#include "broker/shard/topic_rules.h"
#include "broker/shard/topic_waits.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/metadata/image.h"
#include "common/security/rights/authorizer.h"

namespace broker {

namespace audit {
class Trail;
}

/// The state of one shard, used only on its thread.
struct Local {
    Local(io::Shard& s, const Settings& settings)
        : shard(s), topic_waits(s), fetch_sessions(settings.fetch_sessions) {
        if (settings.authorizer) authorizer.emplace(*settings.authorizer, nullptr);
    }

    io::Shard& shard;
    metadata::ImagePtr image = metadata::Image::empty();
    /// Uses the ACLs of `image` once one is applied. If unset, all requests are allowed.
    std::optional<rights::Authorizer> authorizer;
    DecisionCache decisions;
    LogLimiter refusals;  // limits the logging of denials and of what did not fit
    Departures departures;
    /// Makes the image this shard's current one.
    void apply_image(metadata::ImagePtr next) {
        if (authorizer) authorizer->use(next->acls());
        if (next->acls() != image->acls()) decisions.clear();
        departures.update(*image, *next, shard.now());
        image = std::move(next);
    }
    /// Nearly the newest image that this node has received. An image is stored here before any
    /// shard applies it, so this is at least as new as every shard's `image`. It serves requests
    /// from other shards, which may be ahead of `image`, and stops this shard from acting as a
    /// leader as soon as another is elected, although applying the whole image takes longer.
    metadata::ImagePtr newest = metadata::Image::empty();
    /// Updates `newest`. Each image is passed when it arrives, and again before it is applied.
    void update_newest(const metadata::ImagePtr& next) {
        if (next->position().index > newest->position().index) newest = next;
    }
    /// The last reported state of the broker's session with the controller; see in_session().
    bool in_session = true;
    TopicRules topic_rules;
    TopicWaits topic_waits;
    std::set<std::string> auto_creating;  // topics being created in the background
    CoalescedRequest newest_metadata;     // queries the controller's log position
    FetchSessions fetch_sessions;
    LongTasks long_tasks{shard};
    ListingQueue listings{shard};
    absl::BitGen random;
    metrics::Counters counters;
    FailingPartitions failing_produces;
    FailingPartitions failing_fetches;
    /// Counts the outcome for one partition of a fetch.
    void record_fetch(const base::TopicPartition& id, uint64_t bytes, kafka::ErrorCode error) {
        counters.fetched(id.topic, bytes, error);
        if (error == kafka::ErrorCode::none) failing_fetches.record_success(id);
        else failing_fetches.record_error(id, error, "", shard.now(), shard.now());
    }
    std::function<LinkFiguresByName()> link_figures;  // unset until the links are open
    std::function<BucketFigures()> bucket_figures;    // likewise, for the bucket
    /// See BucketCheck::claim(). The callback runs on this shard.
    std::function<void(base::Function<void(base::Status)>)> claim_bucket;
    std::shared_ptr<audit::Trail> audit;  // shared by all shards; null: audit.enable is off
    uint64_t dropped_connections = 0;     // connections dropped for bad input
    /// Keyed by the kind of warning, so that a flood of connections can't fill the log.
    LogLimiter connection_warnings{1000};
};

}  // namespace broker
