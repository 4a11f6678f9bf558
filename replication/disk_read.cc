#include "replication/disk_read.h"

#include <utility>

#include "replication/log_dir.h"
#include "replication/partition.h"

namespace replication {

DiskRead::DiskRead(const Partition& partition, base::Offset from, uint32_t max_bytes, Extent extent)
    : dir_(partition.log_dir()), pages_(extent), from_(from) {
    if (!partition.tier().is_loaded(from)) tier_ = &partition.tier();
    else if (dir_ != nullptr && partition.health().ok())
        partition.log().plan_read(from, max_bytes, pages_);
}

DiskRead::DiskRead(LogDir* dir, std::span<const storage::FileSlice> slices)
    : dir_(dir), pages_(Extent::records) {
    if (dir_ == nullptr) return;
    for (const auto& slice : slices) pages_.add_if_missing(slice.file, slice.position, slice.size);
}

void DiskRead::start(io::Shard& shard, base::Function<void()> done) && {
    if (tier_ != nullptr) return tier_->load(from_, std::move(done));
    dir_->run_read([pages = std::move(pages_), &shard, done = std::move(done)]() mutable {
        pages.run();
        shard.post(std::move(done));
    });
}

}  // namespace replication
