#pragma once
#include <memory>
#include <set>
#include <string>

#include "absl/random/random.h"
#include "base/time.h"
#include "broker/settings.h"
#include "broker/shard/coalesced_request.h"
#include "broker/shard/counters.h"
#include "broker/shard/decision_cache.h"
#include "broker/shard/departures.h"
#include "broker/shard/fetch_session.h"
#include "broker/shard/log_limiter.h"
#include "broker/shard/topic_rules.h"
#include "broker/shard/topic_waits.h"
#include "io/shard.h"
#include "metadata/image.h"
#include "security/rights/authorizer.h"

namespace broker {

namespace audit {
class Trail;
}

/// What one shard has of its own; used on its thread only.
struct Local {
    Local(io::Shard& s, const Settings& settings)
        : shard(s), topic_waits(s), fetch_sessions(settings.fetch_sessions) {
        if (settings.authorizer) authorizer.emplace(*settings.authorizer, nullptr);
    }

    io::Shard& shard;
    metadata::ImagePtr image = metadata::Image::empty();
    /// Decides by the ACLs of `image`, once there is one; nothing: everybody may do everything.
    std::optional<rights::Authorizer> authorizer;
    Decisions decisions;
    Repeated refusals;  // for want of a right
    Departures departures;
    /// From now on this shard acts by it.
    void act_by(metadata::ImagePtr one) {
        if (authorizer) authorizer->use(one->acls());
        if (one->acls() != image->acls()) decisions.forget();
        departures.look(*image, *one, shard.now());
        image = std::move(one);
    }
    /// The newest that this node has heard of, or nearly: what any shard's `image` may be by now
    /// has been put here before. For what other shards' requests bring along, which may know more
    /// than `image`; and so that nothing is led here any more, though it takes its time until all
    /// of an image is in effect, that others lead.
    metadata::ImagePtr newest = metadata::Image::empty();
    /// Puts an image there; they come as they are known, and again on their way to `image`.
    void know(const metadata::ImagePtr& one) {
        if (one->position().index > newest->position().index) newest = one;
    }
    /// Whether the controller hears of this broker, as it was told last; see in_session().
    bool in_session = true;
    TopicRules topic_rules;
    TopicWaits topic_waits;
    std::set<std::string> auto_creating;  // topics for which no client waits
    SharedQuestion newest_metadata;       // how far the controller has come
    FetchSessions fetch_sessions;
    absl::BitGen random;
    metrics::Counters counters;
    std::shared_ptr<audit::Trail> audit;  // shared by all shards; null: audit.enable is off
    uint64_t refused = 0;                 // connections dropped for what they sent
    base::InstantMs warned_at = -1000;    // when one of them was told in the log
    base::InstantMs login_warned_at = -1000;
};

}  // namespace broker
