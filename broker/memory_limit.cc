#include "broker/memory_limit.h"

#include <algorithm>
#include <format>
#include <string>
#include <utility>

#include "common/config/bucket_options.h"
#include "common/config/view.h"
#include "replication/unknown_producers.h"

namespace broker {

namespace {

struct MemoryShare {
    const char* option;
    uint64_t divisor;  // of the limit
    uint64_t minimum;

    uint64_t of(uint64_t limit_bytes) const { return std::max(limit_bytes / divisor, minimum); }
};

/// Together they take about 70 % of the limit. The rest is for producers, partitions, groups and
/// the page cache.
constexpr MemoryShare memory_shares[] = {
    {"queued.max.request.bytes", 16, 1 << 20},  // all shares of broker::Memory are 4 times this
    {config::bucket_cache_bytes, 8, 32 << 20},
    {"log.cleaner.dedupe.buffer.size", 16, 1 << 20},
    {"max.connections", 256 << 10, 256},  // one with TLS takes up to 64 KiB
};

}  // namespace

config::Configs defaults_for_memory_limit(uint64_t limit_bytes, const config::Configs& configured) {
    const config::ConfigView view(configured);
    config::Configs out;
    for (const MemoryShare& share : memory_shares) {
        if (view.broker_set(share.option)) continue;
        const uint64_t value = share.of(limit_bytes);
        if (value < static_cast<uint64_t>(view.broker_int(share.option)))
            out.emplace(share.option, std::to_string(value));
    }
    return out;
}

std::vector<std::string> options_beyond_memory_limit(uint64_t limit_bytes,
                                                     const config::Configs& configured) {
    const config::ConfigView view(configured);
    std::vector<std::string> out;
    for (const MemoryShare& share : memory_shares)
        if (view.broker_set(share.option) &&
            std::cmp_greater(view.broker_int(share.option), 4 * share.of(limit_bytes)))
            out.emplace_back(share.option);
    return out;
}

uint64_t producer_bytes_for_memory_limit(uint64_t limit_bytes) { return limit_bytes / 6; }

std::optional<kafka::Degradation> memory_shortage(uint64_t used_bytes, uint64_t limit_bytes) {
    // Loading the groups at a start takes a fifth more memory than they had before.
    constexpr uint64_t max_percent = 75;
    if (limit_bytes == 0 || used_bytes <= limit_bytes / 100 * max_percent) return std::nullopt;
    // The text is constant, because each change of it is reported and logged.
    return kafka::Degradation{
        .cause = kafka::Degradation::low_memory,
        .directory = {},
        .message = std::format("it uses over {} % of its memory limit of {} MiB, so new groups and "
                               "transactional ids wait",
                               max_percent, limit_bytes >> 20)};
}

std::optional<kafka::Degradation> producer_memory_shortage(base::TimestampMs newest_forgotten,
                                                           base::TimestampMs now) {
    constexpr auto watched_ms = replication::UnknownProducers::watched_ms;
    if (now - newest_forgotten >= watched_ms) return std::nullopt;
    return kafka::Degradation{
        .cause = kafka::Degradation::low_memory,
        .directory = {},
        .message =
            std::format("it has too many producer ids, and forgets some that wrote in the last {} "
                        "minutes; a retry by one of those would be stored twice",
                        watched_ms / 60'000)};
}

}  // namespace broker
