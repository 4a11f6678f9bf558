#include "common/io/posix_disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <filesystem>

#include "common/io/descriptor.h"
#include "common/io/descriptors.h"
#include "common/io/errno_status.h"
#include "common/io/page_cache.h"
#include "common/io/removed_files.h"
#include "common/io/uninterrupted.h"
#include "common/io/uring_writer.h"

namespace io {

namespace {

constexpr const char* kLockFile = ".lock";

class PosixFile : public File {
  public:
    PosixFile(Descriptor fd, uint64_t size, std::string path, std::shared_ptr<RemovedFiles> removed)
        : fd_(std::move(fd)), size_(size), path_(std::move(path)), removed_(std::move(removed)) {}
    ~PosixFile() override { removed_->close(std::move(fd_)); }

    base::Status append(std::span<const base::View> pieces) override {
        std::array<iovec, 64> window;
        size_t piece = 0, done = 0;  // pieces written whole, and bytes written of the next
        while (true) {
            size_t n = 0;
            for (size_t i = piece; i < pieces.size() && n < window.size(); ++i) {
                base::View rest = pieces[i].subspan(i == piece ? done : 0);
                window[n++] = {const_cast<std::byte*>(rest.data()), rest.size()};
            }
            if (n == 0) return base::ok();
            RETURN_IF_ERROR(write_some({window.data(), n}, pieces, piece, done));
        }
    }

    base::Status write_at(uint64_t position, base::View bytes) override {
        size_t done = 0;
        while (done < bytes.size()) {
            const ssize_t n = uninterrupted([&] {
                return ::pwrite(fd_.get(), bytes.data() + done, bytes.size() - done,
                                static_cast<off_t>(position + done));
            });
            if (n < 0) return errno_status(errno, path_ + ": write");
            if (n == 0) return base::unavailable(path_ + ": write: nothing written");
            done += static_cast<size_t>(n);
        }
        size_ = std::max<uint64_t>(size_.load(), position + bytes.size());
        return base::ok();
    }

    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override {
        size_t done = 0;
        while (done < to.size()) {
            ssize_t n = uninterrupted([&] {
                return ::pread(fd_.get(), to.data() + done, to.size() - done,
                               static_cast<off_t>(position + done));
            });
            if (n < 0) return errno_status(errno, path_ + ": read");
            if (n == 0) break;
            done += static_cast<size_t>(n);
        }
        return done;
    }

    bool is_cached(uint64_t position, uint64_t size) const override {
        return is_in_page_cache(fd_.get(), position, size);
    }
    void cache(uint64_t position, uint64_t size, uint64_t ahead) const override {
        read_into_page_cache(fd_.get(), position, size, ahead);
    }

    base::Status sync() override {
        return synced(uninterrupted([&] { return ::fdatasync(fd_.get()); }));
    }

    base::Status write_back(uint64_t from, uint64_t bytes) override {
        constexpr unsigned all =
            SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
        const int result = uninterrupted([&] {
            return ::sync_file_range(fd_.get(), static_cast<off_t>(from), static_cast<off_t>(bytes),
                                     all);
        });
        // Sandboxes and some file systems don't have it.
        const bool unknown = errno == ENOSYS || errno == EINVAL || errno == EPERM;
        return result != 0 && unknown ? base::ok() : synced(result);
    }

    base::Status truncate(uint64_t size) override {
        if (uninterrupted([&] { return ::ftruncate(fd_.get(), static_cast<off_t>(size)); }) != 0)
            return errno_status(errno, path_ + ": truncate");
        size_ = size;
        return base::ok();
    }

    base::Result<std::unique_ptr<AsyncWriter>> async_writer() override {
        return open_uring_writer(path_);
    }
    bool has_async_writer() const override { return has_uring_writer(fd_.get()); }

    uint64_t size() const override { return size_; }
    BorrowedDescriptor descriptor() const override { return {fd_.get()}; }
    const std::string& path() const override { return path_; }

  private:
    /// Whatever the errno, the content of the page cache can't be trusted after a failure.
    base::Status synced(int result) const {
        if (result == 0) return base::ok();
        return base::unavailable(std::string(errno_status(errno, path_ + ": sync").message()));
    }

    /// One system call; moves `piece` and `done` on by what it took.
    base::Status write_some(std::span<const iovec> window, std::span<const base::View> pieces,
                            size_t& piece, size_t& done) {
        ssize_t n = uninterrupted([&] {
            return ::pwritev(fd_.get(), window.data(), static_cast<int>(window.size()),
                             static_cast<off_t>(size_.load()));
        });
        if (n < 0) return errno_status(errno, path_ + ": append");
        if (n == 0 && done < pieces[piece].size())
            return base::unavailable(path_ + ": append: nothing written");
        size_ += static_cast<uint64_t>(n);
        done += static_cast<size_t>(n);
        while (piece < pieces.size() && done >= pieces[piece].size())
            done -= pieces[piece++].size();
        return base::ok();
    }

    Descriptor fd_;
    std::atomic<uint64_t> size_;  // written by the owner, read by anyone
    std::string path_;
    std::shared_ptr<RemovedFiles> removed_;
};

class PosixVolume : public Volume {
  public:
    PosixVolume(Descriptor fd, std::string path) : fd_(std::move(fd)), path_(std::move(path)) {}

    /// Of a file system that an error has made read-only, syncfs says nothing; fsync does.
    base::Status sync() override {
        if (uninterrupted([&] { return ::syncfs(fd_.get()); }) == 0 &&
            uninterrupted([&] { return ::fsync(fd_.get()); }) == 0)
            return base::ok();
        return base::unavailable(
            std::string(errno_status(errno, path_ + ": sync of the file system").message()));
    }

  private:
    Descriptor fd_;
    std::string path_;
};

class PosixLock : public DirectoryLock {
  public:
    explicit PosixLock(Descriptor fd) : fd_(std::move(fd)) {}

  private:
    Descriptor fd_;
};

int flags_of(Open how) {
    switch (how) {
        case Open::existing:
            return O_RDWR;
        case Open::create:
            return O_RDWR | O_CREAT;
        case Open::create_new:
            return O_RDWR | O_CREAT | O_EXCL;
        case Open::read_only:
            return O_RDONLY;
    }
    return O_RDONLY;
}

class PosixDisk : public Disk {
  public:
    base::Result<std::unique_ptr<File>> open(const std::string& path, Open how) override {
        RETURN_IF_ERROR(check_descriptor_for_file(path + ": open"));
        Descriptor fd(
            uninterrupted([&] { return ::open(path.c_str(), flags_of(how) | O_CLOEXEC, 0644); }));
        if (!fd.is_open()) return errno_status(errno, path + ": open");
        struct stat info {};
        if (::fstat(fd.get(), &info) != 0) return errno_status(errno, path + ": stat");
        if (!S_ISREG(info.st_mode)) return base::precondition(path + ": not a regular file");
        return std::make_unique<PosixFile>(std::move(fd), static_cast<uint64_t>(info.st_size), path,
                                           removed_);
    }

    base::Status remove(const std::string& path) override {
        // Open while its name goes: else all its space would be freed at once.
        Descriptor fd(::open(path.c_str(), O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
        if (::unlink(path.c_str()) != 0) return errno_status(errno, path + ": remove");
        removed_->close(std::move(fd));
        return base::ok();
    }

    base::Status remove_all(const std::string& path) override {
        remove_files_in(path);
        std::error_code error;
        std::filesystem::remove_all(path, error);
        return error ? errno_status(error.value(), path + ": remove") : base::ok();
    }

    base::Status rename(const std::string& from, const std::string& to) override {
        if (::rename(from.c_str(), to.c_str()) != 0)
            return errno_status(errno, from + ": rename to " + to);
        return base::ok();
    }

    base::Status make_directories(const std::string& path) override {
        for (size_t end = path.find('/', 1);; end = path.find('/', end + 1)) {
            std::string part = path.substr(0, end);
            if (::mkdir(part.c_str(), 0755) != 0) {
                int error = errno;  // not always EEXIST if it exists: EROFS, EACCES
                struct stat info {};
                if (::stat(part.c_str(), &info) != 0)
                    return errno_status(error, part + ": make directory");
                if (!S_ISDIR(info.st_mode)) return base::precondition(part + ": not a directory");
            }
            if (end == std::string::npos) return base::ok();
        }
    }

    base::Status sync_directory(const std::string& path) override {
        Descriptor fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
        if (!fd.is_open()) return errno_status(errno, path + ": open");
        if (uninterrupted([&] { return ::fsync(fd.get()); }) != 0)
            return base::unavailable(std::string(errno_status(errno, path + ": sync").message()));
        return base::ok();
    }

    base::Result<std::unique_ptr<Volume>> volume(const std::string& path) override {
        Descriptor fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
        if (!fd.is_open()) return errno_status(errno, path + ": open");
        utsname system{};
        struct statfs info {};
        if (::uname(&system) != 0 || ::fstatfs(fd.get(), &info) != 0)
            return errno_status(errno, path + ": type of the file system");
        const std::string why = why_syncfs_is_silent(system.release, info.f_type);
        if (!why.empty()) return base::precondition(path + ": " + why);
        return std::make_unique<PosixVolume>(std::move(fd), path);
    }

    bool same_volume(const std::string& a, const std::string& b) override {
        struct stat first {};
        struct stat second {};
        return ::stat(a.c_str(), &first) == 0 && ::stat(b.c_str(), &second) == 0 &&
               first.st_dev == second.st_dev;
    }

    base::Result<std::vector<std::string>> list(const std::string& path) override {
        std::unique_ptr<DIR, int (*)(DIR*)> directory(::opendir(path.c_str()), ::closedir);
        if (!directory) return errno_status(errno, path + ": list");
        std::vector<std::string> names;
        errno = 0;
        while (const dirent* entry = ::readdir(directory.get())) {
            std::string name = entry->d_name;
            if (name != "." && name != ".." && name != kLockFile) names.push_back(std::move(name));
            errno = 0;
        }
        if (errno != 0) return errno_status(errno, path + ": list");
        std::ranges::sort(names);
        return names;
    }

    bool exists(const std::string& path) override { return ::access(path.c_str(), F_OK) == 0; }

    base::Result<uint64_t> file_size(const std::string& path) override {
        struct stat info {};
        if (::stat(path.c_str(), &info) != 0) return errno_status(errno, path + ": stat");
        return static_cast<uint64_t>(info.st_size);
    }

    base::Result<uint64_t> free_bytes(const std::string& path) override {
        struct statvfs info {};
        if (::statvfs(path.c_str(), &info) != 0) return errno_status(errno, path + ": free space");
        return static_cast<uint64_t>(info.f_bavail) * info.f_frsize;
    }

    base::Result<std::unique_ptr<DirectoryLock>> lock(const std::string& directory) override {
        std::string path = directory + "/" + kLockFile;
        Descriptor fd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
        // kFailedPrecondition would mean that waiting helps.
        if (!fd.is_open() && errno == EACCES)
            return absl::PermissionDeniedError(
                path + ": open: Permission denied. The node's user must own all of " + directory);
        if (!fd.is_open()) return errno_status(errno, path + ": open");
        if (uninterrupted([&] { return ::flock(fd.get(), LOCK_EX | LOCK_NB); }) != 0) {
            if (errno == EWOULDBLOCK)
                return base::precondition(directory + ": in use by another process");
            return errno_status(errno, path + ": lock");
        }
        return std::make_unique<PosixLock>(std::move(fd));
    }

  private:
    /// What lies right in a directory, as the segments of a partition do.
    void remove_files_in(const std::string& directory) {
        std::error_code error;
        if (std::filesystem::is_symlink(directory, error)) return;  // only the link is to go
        const auto names = list(directory);
        if (!names.ok()) return;
        for (const auto& name : *names) remove(directory + "/" + name).IgnoreError();
    }

    const std::shared_ptr<RemovedFiles> removed_ = std::make_shared<RemovedFiles>();
};

}  // namespace

std::unique_ptr<Disk> posix_disk() { return std::make_unique<PosixDisk>(); }

/// Overlayfs has the file system beneath write everything, but does not pass on what that could not
/// write. One in user space (FUSE) need not even hear of a syncfs.
std::string why_syncfs_is_silent(const std::string& release, int64_t file_system) {
    int major = 0, minor = 0;
    const bool known = std::sscanf(release.c_str(), "%d.%d", &major, &minor) == 2;
    if (!known || major < 5 || (major == 5 && minor < 8))
        return "syncfs reports no failures before Linux 5.8";
    if (file_system == OVERLAYFS_SUPER_MAGIC) return "syncfs reports no failures on overlayfs";
    if (file_system == FUSE_SUPER_MAGIC) return "syncfs reports no failures on FUSE";
    return {};
}

}  // namespace io
