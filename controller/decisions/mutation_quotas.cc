#include "controller/decisions/mutation_quotas.h"

namespace controller {

namespace {

constexpr base::InstantMs idle_ms = 11'000;  // the time a bucket needs to refill

}  // namespace

rights::Mutations* MutationQuotas::of(const rights::Quotas& quotas, const Requester& client,
                                      base::InstantMs now) {
    if (client.principal.empty()) return nullptr;
    const auto user = rights::user_of(client.principal);
    const auto limit =
        quotas.of_client(rights::Quota::controller_mutation_rate, user, client.client_id);
    if (!limit) return nullptr;
    if (buckets_.size() >= eviction_threshold) evict_idle(now);
    std::pair<std::string, std::string> key(limit->by_user ? user : "",
                                            limit->by_client_id ? client.client_id : "");
    auto& bucket =
        buckets_.try_emplace(std::move(key), Bucket{rights::Mutations(limit->limit)}).first->second;
    bucket.tokens.set_rate(limit->limit, now);
    bucket.last_used = now;
    return &bucket.tokens;
}

void MutationQuotas::evict_idle(base::InstantMs now) {
    std::erase_if(buckets_, [now](const auto& entry) {
        auto tokens = entry.second.tokens;
        return now - entry.second.last_used >= idle_ms && tokens.spend(0, now) == 0;
    });
}

}  // namespace controller
