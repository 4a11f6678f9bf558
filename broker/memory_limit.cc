#include "broker/memory_limit.h"

#include <algorithm>
#include <format>
#include <string>

#include "common/config/bucket_options.h"
#include "common/config/view.h"

namespace broker {

namespace {

struct MemoryShare {
    const char* option;
    uint64_t divisor;  // of the limit
    uint64_t minimum;
};

/// Together they take about 70 % of the limit. The rest is for partitions, groups and the page
/// cache.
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
        const uint64_t value = std::max(limit_bytes / share.divisor, share.minimum);
        if (value < static_cast<uint64_t>(view.broker_int(share.option)))
            out.emplace(share.option, std::to_string(value));
    }
    return out;
}

std::optional<kafka::Degradation> memory_shortage(uint64_t used_bytes, uint64_t limit_bytes) {
    constexpr uint64_t max_percent = 80;
    if (limit_bytes == 0 || used_bytes <= limit_bytes / 100 * max_percent) return std::nullopt;
    // The text is constant, because each change of it is reported and logged.
    return kafka::Degradation{
        .cause = kafka::Degradation::low_memory,
        .directory = {},
        .message = std::format("it uses over {} % of its memory limit of {} MiB", max_percent,
                               limit_bytes >> 20)};
}

}  // namespace broker
