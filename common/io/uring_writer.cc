#include "common/io/uring_writer.h"

#include <fcntl.h>
#include <liburing.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "common/base/check.h"
#include "common/io/descriptor.h"
#include "common/io/errno_status.h"
#include "common/io/event_loop.h"
#include "common/io/shard.h"
#include "common/io/uninterrupted.h"

namespace io {

namespace {

/// Registers the descriptor for this wait only. A permanent registration would wake every shard
/// that has ever started a write.
void when_readable(Shard& shard, int descriptor, base::Function<void()> ready) {
    struct Wait {
        base::Function<void()> ready;  // destroyed last, as it keeps the descriptor open
        Watch watch;
    };
    std::unique_ptr<Wait> wait(new Wait{std::move(ready), Watch(shard.loop())});
    Watch& watch = wait->watch;
    if (!watch.start(descriptor).ok()) return shard.post(std::move(wait->ready));
    watch.when_readable([wait = std::move(wait)] {
        wait->watch.stop();
        wait->ready();
    });
}

/// There a lock would make the writes through every other descriptor fail.
bool has_mandatory_locks(int descriptor) {
    struct statfs info {};
    return ::fstatfs(descriptor, &info) == 0 &&
           (info.f_type == CIFS_SUPER_MAGIC || info.f_type == SMB2_SUPER_MAGIC);
}

/// A seccomp filter may kill a process for a call instead of failing it, so a child tries first.
bool survives_uring_calls() {
    if (::prctl(PR_GET_SECCOMP) <= 0) return true;
    const pid_t child = ::_Fork();
    if (child == 0) {
        ::syscall(SYS_prctl, PR_SET_DUMPABLE, 0, 0, 0, 0);
        ::syscall(SYS_io_uring_setup, 0, nullptr);
        ::syscall(SYS_io_uring_enter, -1, 0, 0, 0, nullptr, 0);
        ::syscall(SYS_exit_group, 0);
    }
    int status = 0;
    return child > 0 && uninterrupted([&] { return ::waitpid(child, &status, 0); }) == child &&
           status == 0;
}

/// A signal or a lack of memory. The kernel has not consumed the request.
bool is_transient_submit_error(int error) {
    return error == EINTR || error == EAGAIN || error == EBUSY || error == ENOMEM;
}

class UringWriter final : public AsyncWriter {
  public:
    UringWriter(Descriptor file, std::string path)
        : file_(std::move(file)), path_(std::move(path)) {}
    ~UringWriter() override {
        if (!has_ring_) return;
        if (state_ == State::submitted) completion();  // the kernel reads the buffer until then
        io_uring_queue_exit(&ring_);
    }

    base::Status set_up() {
        if (has_mandatory_locks(file_.get()))
            return base::precondition(path_ + ": on an SMB share");
        // Shows that the device accepts direct I/O at this alignment.
        if (::pread(file_.get(), buffer_.data(), block_bytes, block_bytes) < 0)
            return errno_status(errno, path_ + ": direct read");
        if (::flock(file_.get(), LOCK_SH | LOCK_NB) != 0)
            return errno_status(errno, path_ + ": lock");
        if (!survives_uring_calls())
            return base::precondition("io_uring_setup: forbidden by a seccomp filter");
        if (const int error = io_uring_queue_init(1, &ring_, 0); error < 0)
            return errno_status(-error, "io_uring_setup");
        has_ring_ = true;
        // A direct write over cached pages is handed to a worker thread.
        ::posix_fadvise(file_.get(), 0, 0, POSIX_FADV_DONTNEED);
        return base::ok();
    }

    void start(Shard& shard, uint64_t position, base::View bytes,
               base::Function<void()> ended) override {
        CHECK(bytes.size() <= max_bytes && is_usable());
        std::memcpy(buffer_.data(), bytes.data(), bytes.size());
        position_ = position;
        size_ = static_cast<unsigned>(bytes.size());
        submit();
        if (state_ != State::submitted) return shard.post(std::move(ended));
        when_readable(shard, ring_.ring_fd, std::move(ended));
    }

    bool is_usable() const override { return state_ != State::broken; }

    bool is_done() override {
        return state_ == State::submitted && io_uring_cq_ready(&ring_) > 0 &&
               !must_repeat(completion());
    }

    base::Status wait() override {
        if (state_ != State::submitted) return write_blocking();
        const int result = completion();
        if (must_repeat(result)) return write_blocking();
        return result < 0 ? sync_error(-result) : base::ok();
    }

  private:
    enum class State : uint8_t {
        unused,
        submitted,
        rejected,  // for now: the next write overwrites the request, which is still in the ring
        broken,    // the ring holds a request that must never be submitted
    };

    /// A completion stays in the ring until the next write. Otherwise a wait() on another thread
    /// could consume it before the event loop has seen the ring readable.
    void submit() {
        if (state_ == State::submitted) io_uring_cq_advance(&ring_, 1);
        if (state_ != State::rejected) request_ = io_uring_get_sqe(&ring_);
        io_uring_prep_write(request_, file_.get(), buffer_.data(), size_, position_);
        request_->rw_flags = RWF_DSYNC;
        const int result = io_uring_submit(&ring_);
        if (result == 1) state_ = State::submitted;
        else state_ = is_transient_submit_error(-result) ? State::rejected : State::broken;
    }

    /// The bytes written, or a negated errno. Blocks.
    int completion() {
        io_uring_cqe* done = nullptr;
        int error = 0;
        while ((error = io_uring_wait_cqe(&ring_, &done)) != 0)
            CHECK(error == -EINTR || error == -EAGAIN) << "io_uring_enter failed with " << -error;
        return done->res;
    }

    bool must_repeat(int result) const {
        return result < 0 ? !is_disk_error(-result) : result != static_cast<int>(size_);
    }

    base::Status write_blocking() {
        const ssize_t written = uninterrupted([&] {
            return ::pwrite(file_.get(), buffer_.data(), size_, static_cast<off_t>(position_));
        });
        if (written < 0) return errno_status(errno, path_ + ": write");
        if (written != size_) return base::unavailable(path_ + ": write: incomplete");
        if (uninterrupted([&] { return ::fdatasync(file_.get()); }) == 0) return base::ok();
        return sync_error(errno);
    }

    base::Status sync_error(int error) const {
        return base::unavailable(base::message(errno_status(error, path_ + ": sync")));
    }

    alignas(block_bytes) std::array<std::byte, max_bytes> buffer_;
    const Descriptor file_;
    const std::string path_;
    io_uring ring_{};
    io_uring_sqe* request_ = nullptr;  // the latest
    uint64_t position_ = 0;
    unsigned size_ = 0;
    bool has_ring_ = false;
    State state_ = State::unused;
};

}  // namespace

base::Result<std::unique_ptr<AsyncWriter>> open_uring_writer(const std::string& path) {
    Descriptor file(
        uninterrupted([&] { return ::open(path.c_str(), O_RDWR | O_DIRECT | O_CLOEXEC); }));
    if (!file.is_open()) return errno_status(errno, path + ": open with O_DIRECT");
    auto writer = std::make_unique<UringWriter>(std::move(file), path);
    RETURN_IF_ERROR(writer->set_up());
    return writer;
}

bool is_disk_error(int error) {
    constexpr std::array not_the_disk{EAGAIN, EBADF, ECANCELED, EINTR, EINVAL, ENOMEM, EOPNOTSUPP};
    return std::ranges::find(not_the_disk, error) == not_the_disk.end();
}

/// A file system without locks has had no writer.
bool has_uring_writer(int descriptor) {
    if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) return errno == EWOULDBLOCK;
    ::flock(descriptor, LOCK_UN);
    return false;
}

}  // namespace io
