#pragma once
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/descriptor.h"
#include "common/io/socket_shutdown.h"

namespace io {

/// A child process that shares this one's descriptors, and shuts down its TCP sockets if it is
/// frozen or dumps core. Peers then see a dead process at once, instead of waiting for a timeout.
/// See docs/decisions/0051-a-watchdog-makes-a-frozen-process-look-dead.md.
class Watchdog {
  public:
    /// As ps shows it.
    static constexpr const char* kProcessName = "moldau-watchdog";

    struct Options {
        /// The longest stop of this process that closes nothing.
        std::chrono::milliseconds timeout{0};
        /// Sockets stay open while nothing arrives at this port: no peer could take over.
        uint16_t peer_port = 0;
    };
    /// A freeze during which the sockets were shut down.
    struct Freeze {
        base::InstantMs since = 0;  // by monotonic_clock()
        ClosedListeners listeners;
    };

    /// Call it before other threads start. The child ends with the calling thread.
    static base::Result<std::unique_ptr<Watchdog>> start(Options);
    Watchdog(const Watchdog&) = delete;
    Watchdog& operator=(const Watchdog&) = delete;
    ~Watchdog();

    /// The watchdog does nothing before this call. From then on, the caller must take its reports.
    void arm();
    /// Readable when take_freeze() has one.
    int descriptor() const { return reports_.get(); }
    /// The caller must pass its listeners to listen_again(). Does not block.
    std::optional<Freeze> take_freeze();
    /// True once, after the child has ended. Does not block.
    bool reap();

  private:
    Watchdog(Options, Descriptor status, Descriptor armed, Descriptor reports, Descriptor reporter);
    /// The child's main function.
    [[noreturn]] void watch() const;

    const Options options_;
    const Descriptor status_;  // this process's /proc/PID/status
    const Descriptor armed_;   // an eventfd
    const Descriptor reports_;
    const Descriptor reporter_;  // the other end of that pipe
    const pid_t parent_;
    pid_t child_ = -1;
};

}  // namespace io
