#pragma once
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "storage/cleaner/pass.h"
#include "storage/store/store.h"

namespace storage {
class LogCompaction;
}

namespace storage::cleaner {

/// Shared by a log and its swap. The log's destructor waits for a running swap, as the directory
/// may then be deleted and recreated.
struct SwapGuard {
    std::mutex running;
    bool log_closed = false;
};

/// Replaces a copy's source segments with the copy; a crash leaves one or the other. The log begins
/// and ends a swap on its shard, and run() belongs on a thread that may block.
class Swap {
  public:
    Swap(Copy copy, std::vector<base::Offset> merged, io::Disk& disk, Store& store,
         std::string directory)
        : copy_(std::move(copy)),
          merged_(std::move(merged)),
          disk_(&disk),
          store_(&store),
          directory_(std::move(directory)) {}

    base::Status run();

  private:
    friend class storage::LogCompaction;

    Copy copy_;
    std::vector<base::Offset> merged_;  // base offsets of the sources after the first
    io::Disk* disk_;
    Store* store_;
    std::string directory_;
    std::shared_ptr<SwapGuard> guard_ = std::make_shared<SwapGuard>();
};

}  // namespace storage::cleaner
