#pragma once
#include <optional>

#include "common/base/time.h"

namespace broker {

/// Whether what this broker waits for has stalled: a disk's sync, a turn of an event loop. Looked
/// at with every heartbeat. It is told the time and asks nobody.
///
/// Only time that was looked at counts, so that a process that was paused, or a machine, doesn't
/// take its own sleep for the disk's.
class Stalls {
  public:
    struct Options {
        base::InstantMs timeout_ms = 3000;      // broker.disk.stall.timeout.ms
        base::InstantMs longest_gap_ms = 1000;  // between two looks, that counts
    };
    explicit Stalls(Options options) : options_(options) {}

    /// `since`: when the oldest of what is waited for began; nothing: nothing is.
    bool look(std::optional<base::InstantMs> since, base::InstantMs now);
    /// Whether the wait was too long at the last look.
    bool ongoing() const { return waited_ >= options_.timeout_ms; }

  private:
    const Options options_;
    base::InstantMs last_look_ = 0;
    std::optional<base::InstantMs> since_;
    base::InstantMs waited_ = 0;
};

}  // namespace broker
