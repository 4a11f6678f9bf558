#pragma once
#include <memory>

#include "common/io/disk_view.h"
#include "storage/store/store.h"
#include "tests/cluster_sim/process.h"

namespace cluster_sim {

struct DiskCondition {
    InstantMs sync_ms = 2;
    bool syncs_hang = false;
    bool writes_hang = false;  // as when the page cache is full of dirty pages
};

/// Makes the threads of a process wait for its disk.
class DiskDelays {
  public:
    DiskDelays(World& world, Process& process, const DiskCondition& condition)
        : world_(world), process_(process), condition_(condition) {}

    void wait_for_sync();
    void wait_for_write();

  private:
    void wait_while(const bool& hangs);

    World& world_;
    Process& process_;
    const DiskCondition& condition_;
};

/// These have the contents of `inner`, but take time. Both arguments must outlive them.
std::unique_ptr<io::Disk> with_delays(io::Disk& inner, DiskDelays&);
std::unique_ptr<storage::Store> with_delays(storage::Store& inner, DiskDelays&);

}  // namespace cluster_sim
