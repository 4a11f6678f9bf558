#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "base/time.h"

namespace broker {

/// Rate-limits log lines that clients can trigger at will. A line is logged the first time, and
/// then at most once per interval. Pure; used by one shard.
class Repeated {
  public:
    static constexpr base::InstantMs every_ms = 60'000;
    /// The maximum number of distinct lines per interval. Further ones are not logged.
    static constexpr size_t most = 500;

    /// If the line should be logged now, returns its occurrences since it was last logged.
    std::optional<uint64_t> tell(const std::string& line, base::InstantMs now) {
        if (lines_.size() >= most && !lines_.contains(line))
            absl::erase_if(lines_, [now](const auto& one) { return old(one.second, now); });
        if (lines_.size() >= most && !lines_.contains(line)) return std::nullopt;
        const auto [known, is_new] = lines_.try_emplace(line, Line{.told = now});
        ++known->second.times;
        if (!is_new && !old(known->second, now)) return std::nullopt;
        known->second.told = now;
        return std::exchange(known->second.times, 0);
    }

  private:
    struct Line {
        base::InstantMs told = 0;
        uint64_t times = 0;  // since it was logged
    };
    static bool old(const Line& line, base::InstantMs now) { return now - line.told >= every_ms; }

    absl::flat_hash_map<std::string, Line> lines_;
};

}  // namespace broker
