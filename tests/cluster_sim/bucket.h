#pragma once
#include <memory>

#include "common/base/sim/world.h"
#include "common/io/object/memory_store.h"

namespace cluster_sim {

/// The object store of tiered topics. Its calls take time, and some fail, of which half take effect
/// much later.
class Bucket {
  public:
    explicit Bucket(base::sim::World&);

    /// A client for one process. No callback runs after it is destroyed.
    std::unique_ptr<io::object::Store> connect();

  private:
    io::object::MemoryStore store_;
};

}  // namespace cluster_sim
