#pragma once
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/kafka/api.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/security/rights/quotas.h"
#include "common/security/rights/usage.h"
#include "controller/decisions/decision.h"
#include "controller/decisions/requester.h"
#include "controller/decisions/topics.h"

namespace controller {

/// Enforces controller_mutation_rate: the partitions that a client may create and delete per
/// second. The active controller keeps the buckets, so a quota spans all brokers, and is reset when
/// the controller changes. The caller supplies the time.
class MutationQuotas {
  public:
    /// Clients choose their own ids, so from this many buckets on the idle ones are evicted.
    static constexpr size_t eviction_threshold = 10'000;

    /// The client's bucket; null if the client has no such quota.
    rights::Mutations* of(const rights::Quotas&, const Requester&, base::InstantMs now);
    size_t size() const { return buckets_.size(); }

  private:
    struct Bucket {
        rights::Mutations tokens;
        base::InstantMs last_used = 0;
    };
    void evict_idle(base::InstantMs now);

    std::map<std::pair<std::string, std::string>, Bucket> buckets_;  // by user and client id
};

/// The first version in which clients understand a quota rejection (KIP-599).
constexpr kafka::Version min_rejectable_version(const kafka::CreateTopicsRequest&) { return 6; }
constexpr kafka::Version min_rejectable_version(const kafka::CreatePartitionsRequest&) { return 3; }
constexpr kafka::Version min_rejectable_version(const kafka::DeleteTopicsRequest&) { return 5; }

template <class Request>
concept CountedMutation = requires(const Request& request) {
    min_rejectable_version(request);
};

/// Calls `decide(AdmitMutations)` within a client's quota. If the request's version supports it,
/// each topic over the quota is rejected, and the throttle time says when to retry. Older requests
/// are executed in full and then throttled. Requests that only validate are free.
template <CountedMutation Request, class Decide>
auto decide_within_quota(rights::Mutations& quota, const Request& request, kafka::Version version,
                         base::InstantMs now, Decide decide) {
    if constexpr (requires { request.validate_only; })
        if (request.validate_only) return decide(AdmitMutations());
    const bool may_refuse = version >= min_rejectable_version(request);
    int64_t wait_ms = 0;
    auto decision = decide([&](size_t count) {
        const auto partitions = static_cast<int64_t>(count);
        const auto wait =
            may_refuse ? quota.try_spend(partitions, now) : quota.spend(partitions, now);
        wait_ms = std::max(wait_ms, wait);
        return !may_refuse || wait == 0;
    });
    decision.response.throttle_time_ms =
        static_cast<int32_t>(std::min<int64_t>(wait_ms, INT32_MAX));
    return decision;
}

}  // namespace controller
