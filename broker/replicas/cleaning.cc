#include "broker/replicas/cleaning.h"

#include <algorithm>

#include "common/metadata/features.h"

namespace broker {

namespace {

constexpr int64_t min_map_bytes = 1 << 20;

}  // namespace

replication::CleaningOptions cleaning_options(const metadata::Image& image, base::BrokerId self,
                                              const config::Configs& static_configs) {
    const config::ConfigView configs(image, self, static_configs);
    return {// A follower of an older version may reject a compacted log.
            .on = configs.broker_bool("log.cleaner.enable") && metadata::transactions_served(image),
            .map_bytes = static_cast<uint64_t>(
                std::max(configs.broker_int("log.cleaner.dedupe.buffer.size"), min_map_bytes)),
            .bytes_per_s = configs.broker_double("log.cleaner.io.max.bytes.per.second"),
            .backoff = std::chrono::milliseconds(configs.broker_int("log.cleaner.backoff.ms"))};
}

}  // namespace broker
