// Preloaded into a broker's process (LD_PRELOAD), this library records which parts of its files are
// durable; power_loss.cc discards the rest. On demand it also slows or fails syncs, and simulates a
// full disk for all files or for the metadata only. It intercepts system calls, so it covers
// RocksDB too.
//
// DISK_SHIM_NOTES names the notes of one file system, to which lines are appended:
//   S INODE SIZE    the file survives up to SIZE
//   T INODE SIZE    it was truncated to SIZE, which is assumed to survive
//   D INODE         the entries of the directory survive
//   C INODE PATH    a new file, of which nothing survives yet
//   R FROM TO       renamed; if TO existed, an earlier "K LINK TO" allows restoring it
//   U PATH          removed; restorable in the same way
//   F INODE         an injected fault: a slow or failed sync, or a write without space
//   I               a new fault was injected; the lab writes this line
// DISK_SHIM_KEPT names a folder on that file system for removed and replaced files.
// DISK_SHIM_FAULT names an optional file with the current fault: "slow MILLISECONDS" or "fail" for
// syncs; "slow MILLISECONDS writes" for pwritev() too; "full": no file in a folder called "store"
// can grow; or "no-space": no file next to DISK_SHIM_KEPT can grow or be created, and no free space
// is reported.
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <liburing.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <string>
#include <vector>

#include "cli/lab/shims/shim.h"

namespace {

using lab::shim::next;

int notes() {
    static const int descriptor = [] {
        const char* path = std::getenv("DISK_SHIM_NOTES");
        using Open = int (*)(const char*, int, ...);
        return path == nullptr
                   ? -1
                   : next<Open>("open")(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
    }();
    return descriptor;
}

[[gnu::format(printf, 1, 2)]] void note(const char* format, ...) {
    if (notes() < 0) return;
    const int before = errno;
    char line[2 * PATH_MAX + 64];
    va_list arguments;
    va_start(arguments, format);
    const int size = std::vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    // A single write, so that the line can't interleave with those of other threads and processes.
    using Write = ssize_t (*)(int, const void*, size_t);
    static const auto append = next<Write>("write");
    if (append(notes(), line, static_cast<size_t>(size)) != size) std::abort();
    errno = before;
}

/// Hard-links the file at `path`, so that it can be restored.
void keep(const char* path) {
    const char* const folder = std::getenv("DISK_SHIM_KEPT");
    if (notes() < 0 || folder == nullptr) return;
    static std::atomic<unsigned> number{0};
    const int before = errno;
    next<int (*)(const char*, mode_t)>("mkdir")(folder, 0755);
    char kept[PATH_MAX];
    const unsigned mine = number++;
    std::snprintf(kept, sizeof kept, "%s/%d.%u", folder, getpid(), mine);
    if (link(path, kept) == 0) note("K %s %s\n", kept, path);
    errno = before;
}

/// The currently requested fault; empty if there is none.
struct Fault {
    char text[64] = {};
    bool is(const char* kind) const { return std::strncmp(text, kind, std::strlen(kind)) == 0; }
    bool is_active() const { return is("slow") || is("fail") || is("no-space"); }
};
Fault fault() {
    static const char* const path = std::getenv("DISK_SHIM_FAULT");
    Fault out;
    if (path == nullptr) return out;
    using Open = int (*)(const char*, int, ...);
    static const auto open_file = next<Open>("open");
    const int before = errno;
    const int file = open_file(path, O_RDONLY | O_CLOEXEC);
    if (file >= 0) {
        if (read(file, out.text, sizeof out.text - 1) < 0) out.text[0] = 0;
        close(file);
    }
    errno = before;
    return out;
}

/// Ends early with the fault, so that a disk can hang and then recover.
void sleep_while_slow(long ms) {
    constexpr long slice_ms = 100;
    const int before = errno;
    for (long left = ms; left > 0 && fault().is("slow"); left -= slice_ms) {
        const timespec slice{0, std::min(left, slice_ms) * 1'000'000};
        nanosleep(&slice, nullptr);
    }
    errno = before;
}

/// Sleeps if syncs are slow. Returns true if the sync must fail.
bool apply_sync_fault(unsigned long inode) {
    const Fault now = fault();
    if (now.is("fail")) {
        note("F %lu\n", inode);
        return true;
    }
    long ms = 0;
    if (std::sscanf(now.text, "slow %ld", &ms) == 1) {
        note("F %lu\n", inode);
        sleep_while_slow(ms);
    }
    return false;
}

void apply_write_fault() {
    const Fault now = fault();
    long ms = 0;
    if (std::strstr(now.text, "writes") != nullptr && std::sscanf(now.text, "slow %ld", &ms) == 1)
        sleep_while_slow(ms);
}

/// Whether the file is on the part of the disk that is simulated as full.
bool is_on_full_disk(const char* path, const Fault& now) {
    if (now.is("full")) return std::strstr(path, "/store/") != nullptr;
    const char* const kept = std::getenv("DISK_SHIM_KEPT");
    const char* const end = kept == nullptr ? nullptr : std::strrchr(kept, '/');
    return end != nullptr && std::strncmp(path, kept, static_cast<size_t>(end - kept) + 1) == 0;
}

/// Whether the file can't grow because of a simulated full disk. Sets errno if so.
bool cannot_grow(int file) {
    const Fault now = fault();
    if (!now.is("full") && !now.is("no-space")) return false;
    const int before = errno;
    char link[64];
    char path[PATH_MAX];
    std::snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    const ssize_t size = readlink(link, path, sizeof path - 1);
    errno = before;
    if (size <= 0) return false;
    path[size] = 0;
    struct stat status {};
    if (!is_on_full_disk(path, now) || fstat(file, &status) != 0) return false;
    note("F %lu\n", status.st_ino);
    errno = ENOSPC;
    return true;
}

/// Whether nothing can be created at `path` because of a simulated full disk. Sets errno if so.
bool cannot_create(const char* path) {
    const Fault now = fault();
    if (!now.is("no-space") || !is_on_full_disk(path, now)) return false;
    note("F 0\n");
    errno = ENOSPC;
    return true;
}

/// Calls statvfs() or statvfs64(), and reports no free space on a simulated full disk.
template <class Space>
int report_space(const char* path, Space* space, const char* name) {
    const int result = next<int (*)(const char*, Space*)>(name)(path, space);
    char inside[PATH_MAX];
    std::snprintf(inside, sizeof inside, "%s/", path);
    if (const Fault now = fault(); now.is("no-space") && is_on_full_disk(inside, now))
        space->f_bavail = space->f_bfree = 0;
    return result;
}

int synced(int file, const char* name) {
    using Sync = int (*)(int);
    if (notes() < 0) return next<Sync>(name)(file);
    struct stat status {};
    const bool known = fstat(file, &status) == 0;
    if (known && apply_sync_fault(status.st_ino)) {
        errno = EIO;
        return -1;
    }
    const int result = next<Sync>(name)(file);
    if (result == 0 && known && S_ISREG(status.st_mode))
        note("S %lu %ld\n", status.st_ino, status.st_size);
    if (result == 0 && known && S_ISDIR(status.st_mode)) note("D %lu\n", status.st_ino);
    return result;
}

struct FileInfo {
    unsigned long inode;
    long size;  // -1: a directory
};

/// Lists all files and directories under a folder.
void list_tree(const std::string& folder, std::vector<FileInfo>& found) {
    DIR* const here = opendir(folder.c_str());
    if (here == nullptr) return;
    struct stat status {};
    if (fstat(dirfd(here), &status) == 0) found.push_back({status.st_ino, -1});
    while (const dirent* entry = readdir(here)) {
        const std::string name = entry->d_name;
        if (name == "." || name == ".." || fstatat(dirfd(here), name.c_str(), &status, 0) != 0)
            continue;
        if (S_ISDIR(status.st_mode)) list_tree(folder + "/" + entry->d_name, found);
        else found.push_back({status.st_ino, status.st_size});
    }
    closedir(here);
}

/// syncfs(): everything that existed before the call becomes durable.
int synced_all(int file) {
    using Sync = int (*)(int);
    const char* const kept = std::getenv("DISK_SHIM_KEPT");
    if (notes() < 0 || kept == nullptr) return next<Sync>("syncfs")(file);
    struct stat status {};
    if (fstat(file, &status) == 0 && apply_sync_fault(status.st_ino)) {
        errno = EIO;
        return -1;
    }
    std::vector<FileInfo> found;
    const std::string folder = kept;
    list_tree(folder.substr(0, folder.rfind('/')), found);
    const int result = next<Sync>("syncfs")(file);
    if (result != 0) return result;
    for (const FileInfo& one : found) {
        if (one.size < 0) note("D %lu\n", one.inode);
        else note("S %lu %ld\n", one.inode, one.size);
    }
    return 0;
}

int cut(int file, off_t size, const char* name) {
    using Cut = int (*)(int, off_t);
    const int result = next<Cut>(name)(file, size);
    struct stat status {};
    if (result == 0 && notes() >= 0 && fstat(file, &status) == 0)
        note("T %lu %ld\n", status.st_ino, static_cast<long>(size));
    return result;
}

template <class Open>
int opened(const char* path, int flags, Open open) {
    const int before = errno;
    const bool is_new = notes() >= 0 && (flags & O_CREAT) != 0 && access(path, F_OK) != 0;
    errno = before;
    if (is_new && cannot_create(path)) return -1;
    const int file = open();
    struct stat status {};
    if (file >= 0 && is_new && fstat(file, &status) == 0) note("C %lu %s\n", status.st_ino, path);
    return file;
}

/// The mode that open() was given after the flags, if any.
#define MODE_OF(flags)                                      \
    mode_t mode = 0;                                        \
    if (((flags) & (O_CREAT | O_TMPFILE)) != 0) {           \
        va_list arguments;                                  \
        va_start(arguments, flags);                         \
        mode = static_cast<mode_t>(va_arg(arguments, int)); \
        va_end(arguments);                                  \
    }

}  // namespace

extern "C" {

ssize_t write(int file, const void* bytes, size_t size) {
    static const auto append = next<ssize_t (*)(int, const void*, size_t)>("write");
    return cannot_grow(file) ? -1 : append(file, bytes, size);
}
ssize_t pwrite(int file, const void* bytes, size_t size, off_t at) {
    static const auto put = next<ssize_t (*)(int, const void*, size_t, off_t)>("pwrite");
    return cannot_grow(file) ? -1 : put(file, bytes, size, at);
}
ssize_t pwritev(int file, const iovec* parts, int count, off_t at) {
    static const auto put = next<ssize_t (*)(int, const iovec*, int, off_t)>("pwritev");
    apply_write_fault();
    return cannot_grow(file) ? -1 : put(file, parts, count, at);
}
/// During a fault, a journal's write is made to fail with EBADF. The broker then repeats it with
/// pwrite() and fdatasync(), to which the fault applies.
int io_uring_submit(io_uring* ring) {
    static const auto submit = next<int (*)(io_uring*)>("io_uring_submit");
    io_uring_sqe& last = ring->sq.sqes[(ring->sq.sqe_tail - 1) & ring->sq.ring_mask];
    if (last.opcode != IORING_OP_WRITE) return submit(ring);
    // A simulated power loss keeps every overwrite, so it would not reveal a write without a sync.
    if ((last.rw_flags & RWF_DSYNC) == 0) std::abort();
    if (fault().is_active()) last.fd = -1;
    return submit(ring);
}
int fsync(int file) { return synced(file, "fsync"); }
int fdatasync(int file) { return synced(file, "fdatasync"); }
int syncfs(int file) noexcept { return synced_all(file); }
int ftruncate(int file, off_t size) noexcept { return cut(file, size, "ftruncate"); }
int ftruncate64(int file, off64_t size) noexcept { return cut(file, size, "ftruncate64"); }

int open(const char* path, int flags, ...) {
    MODE_OF(flags)
    return opened(path, flags,
                  [&] { return next<int (*)(const char*, int, ...)>("open")(path, flags, mode); });
}
int open64(const char* path, int flags, ...) {
    MODE_OF(flags)
    return opened(path, flags, [&] {
        return next<int (*)(const char*, int, ...)>("open64")(path, flags, mode);
    });
}
int mkdir(const char* path, mode_t mode) noexcept {
    return cannot_create(path) ? -1 : next<int (*)(const char*, mode_t)>("mkdir")(path, mode);
}
int statvfs(const char* path, struct statvfs* space) noexcept {
    return report_space(path, space, "statvfs");
}
int statvfs64(const char* path, struct statvfs64* space) noexcept {
    return report_space(path, space, "statvfs64");
}
int rename(const char* from, const char* to) noexcept {
    keep(to);
    const int result = next<int (*)(const char*, const char*)>("rename")(from, to);
    if (result == 0) note("R %s %s\n", from, to);
    return result;
}
int unlink(const char* path) noexcept {
    keep(path);
    const int result = next<int (*)(const char*)>("unlink")(path);
    if (result == 0) note("U %s\n", path);
    return result;
}

}  // extern "C"
