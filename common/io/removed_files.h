#pragma once
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

#include "common/io/descriptor.h"

namespace io {

/// Frees the space of large removed files in small steps. A file system frees space in its next
/// journal commit, which every sync waits for: 300 ms for 1 GiB on ext4 with `discard`. A crash
/// between steps leaks nothing, as the files are already unlinked. Thread-safe.
class RemovedFiles {
  public:
    RemovedFiles();
    /// Frees the remaining space immediately.
    ~RemovedFiles();

    /// Closes a file. Its space is freed in steps if it is unlinked and this is its last open
    /// descriptor.
    void close(Descriptor file);

  private:
    class Queue;
    Queue& queue_of(dev_t file_system);

    std::mutex mutex_;
    // One queue per file system, so that a hung disk does not delay freeing space on the others.
    std::map<dev_t, std::unique_ptr<Queue>> queues_;
};

/// The pause between two steps, with `waiting` bytes still to free and `free` bytes available on
/// the file system: 100 ms, less if the backlog would take over 30 s, and zero if space is short.
std::chrono::microseconds pause_between_steps(uint64_t waiting, uint64_t free);

}  // namespace io
