#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/async_writer.h"

namespace io {

/// A file's descriptor, which stays open as long as `owner` lives.
struct BorrowedDescriptor {
    int number = -1;                              // -1: there is none
    std::shared_ptr<const void> owner = nullptr;  // null: as long as the file lives
};

/// An open file. Appends and truncation come from its one owner; read_at and sync may be called
/// from any thread beside them.
class File {
  public:
    virtual ~File() = default;

    /// Appends the pieces in order. After an error some prefix of them may be there: the owner
    /// truncates back to the size it knows, or stops using the file.
    /// kResourceExhausted: no space left. kUnavailable: the disk is fenced.
    virtual base::Status append(std::span<const base::View> pieces) = 0;
    /// Writes at `position`, which must not lie past the end, over what is there; the file grows
    /// where the bytes reach further. Errors as of append().
    virtual base::Status write_at(uint64_t position, base::View bytes) = 0;
    /// Fills `to` from `position`; the count is short only where the file ends.
    virtual base::Result<size_t> read_at(uint64_t position, base::MutableView to) const = 0;
    /// Whether reading these bytes would not wait for the disk. It may look only at samples, and
    /// is true if that is unknown. From any thread.
    virtual bool is_cached(uint64_t /*position*/, uint64_t /*size*/) const { return true; }
    /// Blocks until they are cached, and starts to read `ahead` more. Errors are left for the read
    /// to report. From any thread.
    virtual void cache(uint64_t /*position*/, uint64_t /*size*/, uint64_t /*ahead*/) const {}
    /// Makes everything appended so far survive power loss (fdatasync). After an error the content
    /// of the page cache can't be trusted: the caller fences the directory and never tries again.
    virtual base::Status sync() = 0;
    /// Waits until so many bytes from there on are written, so that the syncs of all files of the
    /// disk have less to wait for. They are not durable before sync(). Errors as of sync().
    virtual base::Status write_back(uint64_t, uint64_t) { return base::ok(); }
    virtual base::Status truncate(uint64_t size) = 0;
    /// For a synced file that no longer changes its size. No other write may overlap in time with
    /// one of the writer's, and the file must outlive it. An error says why there is none.
    virtual base::Result<std::unique_ptr<AsyncWriter>> async_writer() {
        return absl::UnimplementedError("this disk has no asynchronous writes");
    }
    /// Whether any process has one. That of a killed process lasts until its write has ended.
    virtual bool has_async_writer() const { return false; }
    /// Bytes, as appended; known without a system call.
    virtual uint64_t size() const = 0;
    /// For sendfile.
    virtual BorrowedDescriptor descriptor() const { return {}; }
    virtual const std::string& path() const = 0;
};

enum class Open : uint8_t {
    existing,    // kNotFound if it is not there
    create,      // existing or new
    create_new,  // kAlreadyExists if it is there
    read_only,
};

/// The file system that a directory lies in, with all that others keep there.
class Volume {
  public:
    virtual ~Volume() = default;
    /// Makes everything written to it so far survive power loss, files and directories (syncfs).
    /// Fails as File::sync() does, once, if anything could not be written since the call before,
    /// or since this was opened. One call at a time.
    virtual base::Status sync() = 0;
};

/// Held while a directory is in use by one process; released when destroyed.
class DirectoryLock {
  public:
    virtual ~DirectoryLock() = default;
};

/// The file system as seen by everything above: the real one (posix_disk.h), or one in memory that
/// loses unsynced bytes, tears writes, fills up and fails on command (memory_disk.h).
/// Callable from any thread. Paths use '/'.
class Disk {
  public:
    virtual ~Disk() = default;

    /// kResourceExhausted also where too few descriptors are left: nothing was changed, and it may
    /// go well later.
    virtual base::Result<std::unique_ptr<File>> open(const std::string& path, Open how) = 0;
    virtual base::Status remove(const std::string& path) = 0;
    /// Removes a directory and all in it; ok if it is not there.
    virtual base::Status remove_all(const std::string& path) = 0;
    /// Replaces `to` if it exists. Durable after sync_directory of the parent.
    virtual base::Status rename(const std::string& from, const std::string& to) = 0;
    /// With parents; ok if it exists.
    virtual base::Status make_directories(const std::string& path) = 0;
    /// Makes the creation, renaming and removal of entries of `path` survive power loss.
    /// kResourceExhausted: no descriptor is left to do it with, so nothing was tried yet; any other
    /// failure is one of the disk.
    virtual base::Status sync_directory(const std::string& path) = 0;
    /// To be opened before the writes that its sync is to vouch for. kFailedPrecondition if the
    /// system would not tell what could not be written.
    virtual base::Result<std::unique_ptr<Volume>> volume(const std::string& path) = 0;
    /// Whether both paths lead into one file system, following links. False if unknown.
    virtual bool same_volume(const std::string&, const std::string&) { return true; }
    /// Names (not paths) of all entries, sorted.
    virtual base::Result<std::vector<std::string>> list(const std::string& path) = 0;
    virtual bool exists(const std::string& path) = 0;
    virtual base::Result<uint64_t> file_size(const std::string& path) = 0;
    virtual base::Result<uint64_t> free_bytes(const std::string& path) = 0;
    /// kFailedPrecondition if another process holds it.
    virtual base::Result<std::unique_ptr<DirectoryLock>> lock(const std::string& directory) = 0;
};

/// Reads a small file whole. kDataLoss if it is larger than `most` bytes.
base::Result<base::Bytes> read_file(Disk&, const std::string& path, size_t most);
/// Replaces a small file so that a crash leaves the old or the new content: writes beside it,
/// syncs, renames, syncs the directory.
base::Status replace_file(Disk&, const std::string& path, base::View content);

}  // namespace io
