#pragma once
#include <chrono>
#include <memory>
#include <vector>

#include "broker/shard/local.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/metadata/image.h"

namespace broker {

/// Watches calls in flight to leaders. A hung leader never responds, and is replaced long before
/// its connection times out; the call should then be retried with the new leader.
class LeaderWatch {
  public:
    static constexpr std::chrono::milliseconds interval{100};

    /// `locals` is indexed by shard, and must outlive this object.
    explicit LeaderWatch(const std::vector<std::unique_ptr<Local>>& locals)
        : locals_(locals), shard_states_(locals.size()) {}

    /// Periodically calls `check` on that shard with the newest metadata, until it returns false.
    void add(const io::Shard&, base::Function<bool(const metadata::Image&)> check);
    /// Thread-safe. Takes effect on each shard before anything that the caller posts there later.
    void stop();

  private:
    /// Used only on its shard's thread.
    struct ShardState {
        std::vector<base::Function<bool(const metadata::Image&)>> checks;
        std::unique_ptr<io::Timer> timer;
        bool stopped = false;
    };
    void arm(size_t shard);

    const std::vector<std::unique_ptr<Local>>& locals_;
    std::vector<ShardState> shard_states_;
};

}  // namespace broker
