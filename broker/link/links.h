#pragma once
#include <memory>
#include <vector>

#include "broker/services.h"

namespace broker::linking {

/// This broker's part in the links to other clusters: a Copier on each shard, and the supervisors
/// on the first. It must outlive the shards' work.
class Links {
  public:
    Links(Services&, std::vector<std::unique_ptr<Local>>& locals);
    ~Links();

    /// Call after the shards have applied an image. From any thread.
    void on_image();
    /// Blocks; must not be called on a shard.
    void stop();

  private:
    struct Parts;

    std::vector<std::unique_ptr<Local>>& locals_;
    std::unique_ptr<Parts> parts_;
};

}  // namespace broker::linking
