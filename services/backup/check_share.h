#pragma once
#include <algorithm>
#include <cstdint>
#include <string>

#include "common/base/crc32c.h"
#include "common/base/time.h"
#include "services/backup/catalog.h"

namespace backup {

/// The chunks of the previous backup that the next one downloads and checks. The checksums of
/// their names form a ring, which the backups go round once in each interval.
class CheckShare {
  public:
    /// None.
    CheckShare() = default;
    CheckShare(const Manifest& parent, int64_t interval_ms, base::TimestampMs now)
        : first_(parent.next_check()) {
        // So little is always worth it, and a small backup is checked whole.
        constexpr double free_bytes = 64 << 20, free_chunks = 100;
        double bytes = 1, chunks = 1;
        for (const auto& topic : parent.topics()) {
            bytes += static_cast<double>(topic.bytes());
            chunks += std::max(static_cast<double>(topic.chunks()), topic.bytes() > 0 ? 1.0 : 0.0);
        }
        const double due = interval_ms == 0 ? 1
                                            : static_cast<double>(now - parent.time_ms()) /
                                                  static_cast<double>(interval_ms);
        const double share = std::max(due, std::min(free_bytes / bytes, free_chunks / chunks));
        count_ = static_cast<uint64_t>(std::min(share, 1.0) * (uint64_t{1} << 32U));
    }

    bool has(const std::string& name) const {
        return static_cast<uint32_t>(base::crc32c(base::as_bytes(name)) - first_) < count_;
    }
    uint32_t next() const { return static_cast<uint32_t>(first_ + count_); }

  private:
    uint32_t first_ = 0;
    uint64_t count_ = 0;
};

}  // namespace backup
