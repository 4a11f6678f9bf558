#pragma once
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "common/io/disk.h"

namespace storage {

/// A segment or an index, whose descriptor OpenFiles may close while it has no unsynced writes. It
/// is opened again by its path when it is used, so its owner must call detach() before that path
/// leads to another file.
///
/// Any call may then fail: with kResourceExhausted if no descriptor is left, with kDataLoss if the
/// file is missing, and with kFailedPrecondition if it was detached.
///
/// Both its log and the journal sync it. A disk reports a failed write only to one sync, so this
/// reports it to all concurrent and later ones as well.
class SegmentFile final : public io::File, public std::enable_shared_from_this<SegmentFile> {
  public:
    enum class Kind : uint8_t {
        records,
        index,  // it can be rebuilt, so it may be closed before it is synced
    };

    static base::Result<std::shared_ptr<SegmentFile>> open(io::Disk&, const std::string& path,
                                                           io::Open, Kind = Kind::records);
    /// An existing file of that size, which is not opened yet. Create it with make_shared.
    SegmentFile(io::Disk&, std::string path, uint64_t size, Kind = Kind::records);
    ~SegmentFile() override;
    SegmentFile(const SegmentFile&) = delete;
    SegmentFile& operator=(const SegmentFile&) = delete;

    base::Status append(std::span<const base::View> pieces) override;
    base::Status write_at(uint64_t position, base::View bytes) override;
    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override;
    /// False while it is closed, as opening it may wait for the disk.
    bool is_cached(uint64_t position, uint64_t size) const override;
    void cache(uint64_t position, uint64_t size, uint64_t ahead) const override;
    base::Status sync() override;
    base::Status write_back(uint64_t from, uint64_t bytes) override;
    base::Status truncate(uint64_t size) override;
    uint64_t size() const override { return size_; }
    io::BorrowedDescriptor descriptor() const override;
    const std::string& path() const override { return path_; }

    /// The file itself, which stays open for as long as the caller keeps it.
    base::Result<std::shared_ptr<io::File>> opened() const { return acquire(Use::read); }
    /// From now on it is neither closed nor opened.
    void detach();
    /// Opens it, and then detaches it. An error changes nothing.
    base::Status open_and_detach();
    /// For its owner: a sync of the file system has covered all its writes.
    void mark_synced();
    /// Becomes true if this object is destroyed without unsynced writes that matter.
    std::shared_ptr<const std::atomic<bool>> ended_synced() const { return ended_synced_; }

  private:
    friend class OpenFiles;
    enum class Use : uint8_t { read, write };

    base::Result<std::shared_ptr<io::File>> acquire(Use) const;
    /// These two require the mutex.
    base::Status reopen() const;
    static base::Result<std::unique_ptr<io::File>> open_with_room(io::Disk&,
                                                                  const std::string& path,
                                                                  io::Open);
    bool needs_no_sync() const;
    /// Releases the lock, and adds the file to OpenFiles if it has become closable.
    void offer_to_close(std::unique_lock<std::mutex>) const;
    template <class Write>
    base::Status write(Write);
    /// Returns false if it is to stay in the queue of OpenFiles.
    bool close_unless_used();

    const std::string path_;
    const Kind kind_;
    const std::shared_ptr<std::atomic<bool>> ended_synced_ = std::make_shared<std::atomic<bool>>();
    std::atomic<uint64_t> size_;
    /// Rises before and after each write, so it is odd during one.
    mutable std::atomic<uint64_t> writes_ = 0;

    mutable std::mutex mutex_;  // guards what follows; not held during a read, a write or a sync
    io::Disk* disk_;            // null once detached
    mutable std::shared_ptr<io::File> file_;  // null while closed
    std::optional<uint64_t> synced_writes_;   // `writes_` before the last sync
    mutable bool is_queued_ = false;          // in OpenFiles
    mutable bool is_used_ = false;            // since its last turn there

    std::mutex sync_mutex_;
    base::Status last_sync_;
};

}  // namespace storage
