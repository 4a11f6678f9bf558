#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "broker/shard/counters.h"

namespace broker::metrics {

/// The state and the counters of a broker's schema registry.
struct RegistryFigures {
    /// The operation of a request that matches no route.
    static constexpr std::string_view kNoOperation = "none";
    static constexpr std::array<std::string_view, 3> kResults{"ok", "rejected", "failed"};

    void count_request(std::string_view operation, int http_status) {
        ++requests[operation][http_status >= 500 ? 2 : http_status >= 400 ? 1 : 0];
    }

    /// By the operation's name, which is a literal; indexed as kResults.
    std::map<std::string_view, std::array<uint64_t, kResults.size()>> requests{{kNoOperation, {}}};
    uint64_t failed_logins = 0;
    uint64_t denials = 0;
    std::array<Throttling, rights::kQuotas> throttled;  // by rights::Quota
    uint64_t conflicts = 0;
    uint64_t stale_responses = 0;
    size_t waiting_jobs = 0;
    size_t subjects = 0;
    size_t schemas = 0;
    size_t schema_bytes = 0;
    size_t memory_bytes = 0;
    int64_t offset = 0;
};

}  // namespace broker::metrics
