#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "base/time.h"

namespace broker {

/// Which lines are told in the log where clients can cause any number of them: each at once, then
/// at most once in a while. Pure; of one shard.
class Repeated {
  public:
    static constexpr base::InstantMs every_ms = 60'000;
    /// Different lines in that time; what is beyond is not told.
    static constexpr size_t most = 500;

    /// How often it has come since it was told last, if it is to be told now.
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
        uint64_t times = 0;  // since then
    };
    static bool old(const Line& line, base::InstantMs now) { return now - line.told >= every_ms; }

    absl::flat_hash_map<std::string, Line> lines_;
};

}  // namespace broker
