#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "common/base/time.h"

namespace broker {

/// Rate-limits log lines that clients can trigger at will. A line is logged the first time, and
/// then at most once per interval. Pure; used by one shard.
class LogLimiter {
  public:
    static constexpr base::InstantMs default_interval_ms = 60'000;
    /// The maximum number of distinct lines per interval. Further ones are not logged.
    static constexpr size_t max_lines = 500;

    LogLimiter() = default;
    explicit LogLimiter(base::InstantMs interval_ms) : interval_ms_(interval_ms) {}

    /// If the line should be logged now, returns its occurrences since it was last logged.
    std::optional<uint64_t> should_log(const std::string& line, base::InstantMs now) {
        if (lines_.size() >= max_lines && !lines_.contains(line))
            absl::erase_if(lines_, [&](const auto& one) { return is_expired(one.second, now); });
        if (lines_.size() >= max_lines && !lines_.contains(line)) return std::nullopt;
        const auto [entry, is_new] = lines_.try_emplace(line, Line{.logged_at = now});
        ++entry->second.times;
        if (!is_new && !is_expired(entry->second, now)) return std::nullopt;
        entry->second.logged_at = now;
        return std::exchange(entry->second.times, 0);
    }

  private:
    struct Line {
        base::InstantMs logged_at = 0;
        uint64_t times = 0;  // since it was logged
    };
    bool is_expired(const Line& line, base::InstantMs now) const {
        return now - line.logged_at >= interval_ms_;
    }

    base::InstantMs interval_ms_ = default_interval_ms;
    absl::flat_hash_map<std::string, Line> lines_;
};

}  // namespace broker
