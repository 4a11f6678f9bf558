#include "broker/shard/client_usage.h"

#include <algorithm>
#include <utility>

#include "common/security/identity/crypto.h"

namespace broker {

ClientUsage::Key ClientUsage::key_of(rights::Quota quota, const rights::Quotas::Limit& limit,
                                     const Client& client) {
    // A client id can be 32 KiB long and differ in every request, so long ones are hashed.
    constexpr size_t max_id_bytes = 256;
    const std::string_view id = limit.by_client_id ? client.client_id : "";
    return Key(
        quota, limit.by_user ? client.user : "",
        id.size() > max_id_bytes ? identity::digest(identity::Hash::sha256, id) : std::string(id));
}

int64_t ClientUsage::spend(rights::Quota quota, const rights::Quotas::Limit& limit,
                           const Client& client, double amount, base::InstantMs now) {
    Key key = key_of(quota, limit, client);
    const std::lock_guard lock(mutex_);
    if (used_.size() >= evict_at_) {
        std::erase_if(used_,
                      [now](const auto& one) { return one.second.usage.per_second(now) <= 0; });
        evict_at_ = std::max(eviction_threshold, 2 * used_.size());
    }
    auto& entry = used_.try_emplace(std::move(key), Entry{rights::Usage(windows_)}).first->second;
    entry.usage.add(amount, now);
    int64_t ms = entry.usage.throttle_ms(limit.limit, now);
    if (quota == rights::Quota::request_percentage) ms = std::min(ms, windows_.ms);
    if (std::exchange(entry.limit, limit.limit) != limit.limit) entry.paused_until = 0;
    if (ms > 0) entry.paused_until = std::max(entry.paused_until, now + ms);
    return ms;
}

int64_t ClientUsage::pause_left_ms(rights::Quota quota, const rights::Quotas::Limit& limit,
                                   const Client& client, base::InstantMs now) const {
    const Key key = key_of(quota, limit, client);
    const std::lock_guard lock(mutex_);
    const auto found = used_.find(key);
    if (found == used_.end() || found->second.limit != limit.limit) return 0;
    return std::max<int64_t>(found->second.paused_until - now, 0);
}

double ClientUsage::max_burst(const rights::Quotas::Limit& limit) const {
    return rights::Usage(windows_).max_burst(limit.limit);
}

size_t ClientUsage::size() const {
    const std::lock_guard lock(mutex_);
    return used_.size();
}

}  // namespace broker
