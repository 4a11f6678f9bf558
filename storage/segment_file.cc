#include "storage/segment_file.h"

#include <algorithm>
#include <utility>

#include "storage/log_move.h"
#include "storage/open_files.h"
#include "storage/segment.h"

namespace storage {

base::Result<std::shared_ptr<SegmentFile>> SegmentFile::open(io::Disk& disk,
                                                             const std::string& path, io::Open how,
                                                             Kind kind) {
    ASSIGN_OR_RETURN(auto file, open_with_room(disk, path, how));
    auto out = std::make_shared<SegmentFile>(disk, path, file->size(), kind);
    out->file_ = std::move(file);
    out->is_used_ = true;
    ++OpenFiles::of_process().count_;
    out->offer_to_close(std::unique_lock(out->mutex_));
    return out;
}

/// Connections and unsynced files may leave fewer descriptors than the idle files have.
base::Result<std::unique_ptr<io::File>> SegmentFile::open_with_room(io::Disk& disk,
                                                                    const std::string& path,
                                                                    io::Open how) {
    auto file = disk.open(path, how);
    if (absl::IsResourceExhausted(file.status()) && OpenFiles::of_process().make_room())
        return disk.open(path, how);
    return file;
}

SegmentFile::SegmentFile(io::Disk& disk, std::string path, uint64_t size, Kind kind)
    : path_(std::move(path)), kind_(kind), size_(size), disk_(&disk) {}

SegmentFile::~SegmentFile() {
    *ended_synced_ = needs_no_sync();
    if (file_) --OpenFiles::of_process().count_;
}

base::Status SegmentFile::reopen() const {
    if (disk_ == nullptr) return base::precondition(path_ + " was removed or replaced");
    auto file = open_with_room(*disk_, path_, io::Open::existing);
    if (absl::IsNotFound(file.status()))
        return disk_->exists(parent_of(path_) + std::string(moving_suffix))
                   ? base::precondition(path_ + " is moving to another log directory")
                   : base::data_loss(path_ + " is missing");
    ASSIGN_OR_RETURN(file_, std::move(file));
    ++OpenFiles::of_process().count_;
    return base::ok();
}

bool SegmentFile::needs_no_sync() const {
    const uint64_t writes = writes_;
    return writes % 2 == 0 && (kind_ == Kind::index || writes == synced_writes_.value_or(0));
}

void SegmentFile::offer_to_close(std::unique_lock<std::mutex> lock) const {
    if (is_queued_ || !file_ || disk_ == nullptr || !needs_no_sync()) return;
    is_queued_ = true;
    lock.unlock();
    OpenFiles::of_process().add_closable(std::const_pointer_cast<SegmentFile>(shared_from_this()));
}

bool SegmentFile::close_unless_used() {
    // Its mutex may be held for long, if another thread opens it on a disk that hangs.
    const std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock || std::exchange(is_used_, false)) return false;
    is_queued_ = false;
    if (disk_ == nullptr || !needs_no_sync()) return true;
    file_.reset();
    --OpenFiles::of_process().count_;
    return true;
}

base::Result<std::shared_ptr<io::File>> SegmentFile::acquire(Use use) const {
    std::unique_lock lock(mutex_);
    if (!file_) RETURN_IF_ERROR(reopen());
    is_used_ = true;
    if (use == Use::write) ++writes_;
    std::shared_ptr<io::File> file = file_;
    offer_to_close(std::move(lock));
    return file;
}

template <class Write>
base::Status SegmentFile::write(Write write) {
    ASSIGN_OR_RETURN(const auto file, acquire(Use::write));
    base::Status written = write(*file);
    size_ = file->size();
    ++writes_;
    if (kind_ == Kind::index) offer_to_close(std::unique_lock(mutex_));
    return written;
}

base::Status SegmentFile::append(std::span<const base::View> pieces) {
    return write([&](io::File& file) {
        if (file.size() != size_)
            return base::unavailable(path_ + " was changed by another process");
        return file.append(pieces);
    });
}

base::Status SegmentFile::write_at(uint64_t position, base::View bytes) {
    return write([&](io::File& file) {
        if (file.size() < position) return base::data_loss(path_ + " ends early");
        return file.write_at(position, bytes);
    });
}

base::Status SegmentFile::truncate(uint64_t size) {
    return write([&](io::File& file) { return file.truncate(size); });
}

base::Result<size_t> SegmentFile::read_at(uint64_t position, base::MutableView to) const {
    ASSIGN_OR_RETURN(const auto file, acquire(Use::read));
    return file->read_at(position, to);
}

bool SegmentFile::is_cached(uint64_t position, uint64_t size) const {
    std::unique_lock lock(mutex_, std::try_to_lock);
    const auto file = lock ? file_ : nullptr;
    if (lock) lock.unlock();
    return file && file->is_cached(position, size);
}

void SegmentFile::cache(uint64_t position, uint64_t size, uint64_t ahead) const {
    if (const auto file = acquire(Use::read); file.ok()) (*file)->cache(position, size, ahead);
}

base::Status SegmentFile::write_back(uint64_t from, uint64_t bytes) {
    ASSIGN_OR_RETURN(const auto file, acquire(Use::read));
    return file->write_back(from, bytes);
}

io::BorrowedDescriptor SegmentFile::descriptor() const {
    auto file = acquire(Use::read);
    if (!file.ok()) return {};
    return {(*file)->descriptor().number, *std::move(file)};
}

base::Status SegmentFile::sync() {
    const std::lock_guard syncing(sync_mutex_);
    if (absl::IsUnavailable(last_sync_)) return last_sync_;
    const uint64_t writes = writes_;
    std::unique_lock lock(mutex_);
    const bool is_synced = synced_writes_ == writes;
    if (!file_ && is_synced) return base::ok();
    lock.unlock();
    const auto file = acquire(Use::read);
    if (!file.ok()) return is_synced || kind_ == Kind::index ? base::ok() : file.status();
    last_sync_ = (*file)->sync();
    RETURN_IF_ERROR(last_sync_);
    lock.lock();
    synced_writes_ = std::max(synced_writes_.value_or(0), writes);
    offer_to_close(std::move(lock));
    return base::ok();
}

void SegmentFile::mark_synced() {
    std::unique_lock lock(mutex_);
    synced_writes_ = writes_.load();
    offer_to_close(std::move(lock));
}

void SegmentFile::detach() {
    const std::lock_guard lock(mutex_);
    disk_ = nullptr;
}

base::Status SegmentFile::open_and_detach() {
    const std::lock_guard lock(mutex_);
    if (!file_) RETURN_IF_ERROR(reopen());
    disk_ = nullptr;
    return base::ok();
}

}  // namespace storage
