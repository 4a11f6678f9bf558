#include "common/io/watchdog.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <thread>
#include <utility>
#include <vector>

#include "common/io/errno_status.h"
#include "common/io/freeze_detector.h"
#include "common/io/shard.h"

namespace io {

namespace {

constexpr std::chrono::milliseconds kSampleInterval{100};
/// Peers that freeze this soon after this process count as frozen together with it.
constexpr std::chrono::milliseconds kFrozenTogether{100};
constexpr size_t kWatchdogStackBytes = size_t{256} * 1024;

static_assert(sizeof(Watchdog::Freeze) <= PIPE_BUF, "a report must be written atomically");

ProcessStatus read_process_status(int file) {
    std::array<char, 16384> text{};
    const ssize_t size = ::pread(file, text.data(), text.size(), 0);
    return ProcessStatus::parse({text.data(), static_cast<size_t>(std::max<ssize_t>(size, 0))});
}

/// Signals to the process group are meant for the parent, whose end ends the child.
void become_watchdog_of(pid_t parent) {
    sigset_t all;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, nullptr);
    ::prctl(PR_SET_NAME, Watchdog::kProcessName);
    if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent) ::_exit(1);
}

}  // namespace

base::Result<std::unique_ptr<Watchdog>> Watchdog::start(Options options) {
    Descriptor status(::open("/proc/self/status", O_RDONLY | O_CLOEXEC));
    if (!status.is_open()) return errno_status(errno, "/proc/self/status");
    Descriptor armed(::eventfd(0, EFD_CLOEXEC));
    if (!armed.is_open()) return errno_status(errno, "eventfd");
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return errno_status(errno, "pipe");
    std::unique_ptr<Watchdog> out(new Watchdog(options, std::move(status), std::move(armed),
                                               Descriptor(ends[0]), Descriptor(ends[1])));
    // The child has its own copy of the stack. It can't exec, which would unshare the descriptors.
    std::vector<std::byte> stack(kWatchdogStackBytes);
    out->child_ = ::clone([](void* self) -> int { static_cast<Watchdog*>(self)->watch(); },
                          stack.data() + stack.size(), CLONE_FILES | SIGCHLD, out.get());
    if (out->child_ < 0) return errno_status(errno, "clone");
    return out;
}

Watchdog::Watchdog(Options options, Descriptor status, Descriptor armed, Descriptor reports,
                   Descriptor reporter)
    : options_(options),
      status_(std::move(status)),
      armed_(std::move(armed)),
      reports_(std::move(reports)),
      reporter_(std::move(reporter)),
      parent_(::getpid()) {}

Watchdog::~Watchdog() {
    if (child_ < 0) return;
    ::kill(child_, SIGKILL);
    ::waitpid(child_, nullptr, 0);
}

void Watchdog::arm() { ::eventfd_write(armed_.get(), 1); }

std::optional<Watchdog::Freeze> Watchdog::take_freeze() {
    Freeze freeze;
    if (::read(reports_.get(), &freeze, sizeof freeze) != sizeof freeze) return std::nullopt;
    return freeze;
}

bool Watchdog::reap() {
    if (child_ < 0 || ::waitpid(child_, nullptr, WNOHANG) == 0) return false;
    child_ = -1;
    return true;
}

void Watchdog::watch() const {
    become_watchdog_of(parent_);
    if (eventfd_t count = 0; ::eventfd_read(armed_.get(), &count) != 0) ::_exit(1);
    for (FreezeDetector detector;; std::this_thread::sleep_for(kSampleInterval)) {
        const ProcessStatus status = read_process_status(status_.get());
        const DescriptorRange sockets{STDERR_FILENO + 1, status.descriptor_slots};
        if (status.dumping_core) {
            shut_down_sockets(sockets);
            ::_exit(0);
        }
        const base::InstantMs now = monotonic_clock();
        const auto since = detector.frozen_since(status, now);
        if (!since) continue;
        const std::chrono::milliseconds frozen_for(now - *since);
        // One more sample, so that a pause of just the timeout is ridden out despite jitter.
        if (frozen_for < options_.timeout + kSampleInterval ||
            !has_received(sockets, options_.peer_port, frozen_for - kFrozenTogether))
            continue;
        detector.set_handled();
        const Freeze freeze{*since, shut_down_sockets(sockets)};
        // Without the report, the parent would run on and never listen again.
        if (::write(reporter_.get(), &freeze, sizeof freeze) < 0) ::kill(parent_, SIGKILL);
    }
}

}  // namespace io
