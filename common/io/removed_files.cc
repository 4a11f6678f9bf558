#include "common/io/removed_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <system_error>
#include <thread>
#include <utility>

#include "common/io/descriptors.h"

namespace io {

namespace {

/// Files are truncated to multiples of this. Truncating within a page would zero the rest of the
/// page, which a socket may still have to send.
constexpr uint64_t step_bytes = 8 << 20;

/// On each file system, removed files may hold the descriptor limit divided by this.
constexpr uint64_t descriptor_share_divisor = 16;

/// Whether this is the file's only open descriptor in any process. The kernel grants a write lease
/// only in that case.
bool is_open_once(const Descriptor& file) {
    // If the file is opened through /proc meanwhile, the lease's signal must not kill the process.
    ::fcntl(file.get(), F_SETSIG, SIGURG);
    if (::fcntl(file.get(), F_SETLEASE, F_WRLCK) != 0) return false;
    ::fcntl(file.get(), F_SETLEASE, F_UNLCK);
    return true;
}

/// Truncates by one step and returns the new size; 0 on failure, as closing frees the rest.
uint64_t shorten(const Descriptor& file, uint64_t size) {
    const uint64_t left = (size - 1) / step_bytes * step_bytes;
    return ::ftruncate(file.get(), static_cast<off_t>(left)) == 0 ? left : 0;
}

uint64_t file_system_free_bytes(const Descriptor& file) {
    struct statvfs info {};
    return ::fstatvfs(file.get(), &info) == 0 ? info.f_bavail * info.f_frsize : 0;
}

}  // namespace

std::chrono::microseconds pause_between_steps(uint64_t waiting, uint64_t free) {
    constexpr std::chrono::microseconds max_pause = std::chrono::milliseconds(100);
    constexpr std::chrono::microseconds max_total = std::chrono::seconds(30);
    if (free < waiting) return std::chrono::microseconds::zero();
    return std::min(max_pause, max_total / std::max<int64_t>(1, waiting / step_bytes));
}

/// The removed files of one file system, freed one after another.
class RemovedFiles::Queue {
  public:
    Queue() : thread_([this] { free_all(); }) {}
    ~Queue() {
        {
            const std::lock_guard lock(mutex_);
            stopping_ = true;
        }
        changed_.notify_one();
        thread_.join();
    }

    /// Closes the file immediately if the queue is full.
    void add(Descriptor file, uint64_t size) {
        const std::lock_guard lock(mutex_);
        if (files_.size() >= descriptor_limit() / descriptor_share_divisor) return;
        files_.push_back({std::move(file), size});
        waiting_ += size;
        changed_.notify_one();
    }

  private:
    struct Removed {
        Descriptor file;
        uint64_t size;
    };

    void free_all() {
        for (;;) {
            const Removed next = wait_for_next();
            if (!next.file.is_open()) return;
            free_in_steps(next);
        }
    }

    /// Returns a closed descriptor when stopping.
    Removed wait_for_next() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return stopping_ || !files_.empty(); });
        if (stopping_) return {Descriptor(-1), 0};
        Removed next = std::move(files_.front());
        files_.pop_front();
        return next;
    }

    void free_in_steps(const Removed& removed) {
        uint64_t size = removed.size;
        while (size > 0) {
            const uint64_t left = shorten(removed.file, size);
            if (!pause_after(size - left, file_system_free_bytes(removed.file))) return;
            size = left;
        }
    }

    /// Returns false when stopping.
    bool pause_after(uint64_t freed, uint64_t free) {
        std::unique_lock lock(mutex_);
        waiting_ -= freed;
        const auto pause = pause_between_steps(waiting_, free);
        return !changed_.wait_for(lock, pause, [this] { return stopping_; });
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<Removed> files_;
    uint64_t waiting_ = 0;  // bytes still to free, including the current file's
    bool stopping_ = false;
    std::thread thread_;  // last, as it uses the other members
};

RemovedFiles::RemovedFiles() = default;
RemovedFiles::~RemovedFiles() = default;

void RemovedFiles::close(Descriptor file) {
    struct stat info {};
    if (::fstat(file.get(), &info) != 0 || info.st_nlink > 0) return;
    const auto size = static_cast<uint64_t>(info.st_size);
    if (size <= step_bytes || !is_open_once(file)) return;
    try {
        queue_of(info.st_dev).add(std::move(file), size);
    } catch (const std::system_error&) {
        // No thread could be started. Closing the file frees all its space in one step.
    }
}

RemovedFiles::Queue& RemovedFiles::queue_of(dev_t file_system) {
    const std::lock_guard lock(mutex_);
    auto& queue = queues_[file_system];
    if (!queue) queue = std::make_unique<Queue>();
    return *queue;
}

}  // namespace io
