#pragma once
#include <memory>
#include <string>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker {

/// Runs a shard's listings one after the other, because each holds a copy of all groups or
/// transactional ids until its response is encoded. Users take turns.
class ListingQueue {
  public:
    /// The next listing begins when the last copy of this is destroyed, on any thread.
    using Permit = std::shared_ptr<const void>;

    explicit ListingQueue(io::Shard& shard) : shard_(shard) {}

    /// Call it on the shard. If no listing is under way, this one begins at once.
    void run(const std::string& user, base::Function<void(Permit)> listing);

  private:
    class Waiting;

    io::Shard& shard_;
    std::weak_ptr<Waiting> waiting_;  // the permit owns it
};

}  // namespace broker
