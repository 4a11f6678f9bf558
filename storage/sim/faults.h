#pragma once
#include <memory>

#include "storage/sim/log_sim.h"

namespace storage {

/// The disk and the store as the log under test sees them: with the mutant's fault built in, and so
/// many descriptors left to open files and sync directories with.
std::unique_ptr<io::Disk> see_disk(io::MemoryDisk&, Mutant, std::optional<uint64_t>& descriptors);
std::unique_ptr<Store> see_store(MemoryStore&, io::MemoryDisk&, Mutant);

}  // namespace storage
