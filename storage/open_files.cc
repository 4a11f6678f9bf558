#include "storage/open_files.h"

#include <algorithm>
#include <utility>

#include "storage/segment_file.h"

namespace storage {

OpenFiles& OpenFiles::of_process() {
    static auto* const files = new OpenFiles();  // a thread may close a file during the exit
    return *files;
}

void OpenFiles::set_limits(const Limits& limits) {
    max_closable_ = limits.max_closable;
    scarce_from_ = limits.scarce_from;
}

/// Connections may take half of the descriptors, and an eighth is reserved: see io/descriptors.h.
void OpenFiles::set_descriptor_limit(uint64_t limit) {
    constexpr uint64_t max_closable = 4096;
    set_limits({.max_closable = std::min(limit / 4, max_closable), .scarce_from = limit / 8 * 3});
}

void OpenFiles::add_closable(std::weak_ptr<SegmentFile> added) {
    std::unique_lock lock(mutex_);
    closable_.push_back(std::move(added));
    close_down_to(max_closable_, lock);
}

bool OpenFiles::make_room() {
    constexpr size_t room = 8;
    std::unique_lock lock(mutex_);
    const size_t before = closable_.size();
    close_down_to(before - std::min(before, room), lock);
    return before > 0;
}

/// A file that was used since its last turn goes to the end of the queue again.
void OpenFiles::close_down_to(size_t closable, std::unique_lock<std::mutex>& lock) {
    for (size_t turns = 2 * closable_.size(); turns > 0 && closable_.size() > closable; --turns) {
        std::weak_ptr<SegmentFile> oldest = std::move(closable_.front());
        closable_.pop_front();
        lock.unlock();
        bool is_in_use = false;
        if (const auto file = oldest.lock()) is_in_use = !file->close_unless_used();
        lock.lock();
        if (is_in_use) closable_.push_back(std::move(oldest));
    }
}

}  // namespace storage
