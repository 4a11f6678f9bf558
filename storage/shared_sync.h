#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "base/status.h"
#include "io/disk.h"

namespace storage {

class Sync;

/// How what the logs of a directory have appended gets onto the disk.
enum class SyncMethod : uint8_t {
    partition,   // each log syncs its own files
    filesystem,  // one syncfs for all that wait
    journal,     // one write and one fdatasync for all that wait; see journal/journal.h
};

/// Carries out the syncs of many logs of one directory together. Callable from any thread.
class SharedSync {
  public:
    virtual ~SharedSync() = default;

    /// Whether this one can be among them; if not, Sync::run() carries it out.
    virtual bool takes(const Sync&) const = 0;
    /// How many to give to one run(), from the last on, so that none has to wait long for others.
    /// At least one.
    virtual size_t together(std::span<const Sync>) const;
    /// All of them, with one outcome, which is each one's as of Sync::run(). Blocks.
    virtual base::Status run(std::span<Sync>) = 0;

    /// Whether it would take syncs of so many bytes once it is prepared, which costs some time and
    /// space, and pays where many come.
    virtual bool would_take(uint64_t) const { return false; }
    /// After an error nothing has changed. Blocks.
    virtual base::Status prepare() { return base::ok(); }

    /// Whether write_back() is to be called soon; says so once. That blocks for long, and run()
    /// goes on beside it.
    virtual bool wants_write_back() { return false; }
    virtual base::Status write_back() { return base::ok(); }
    /// The same for who waits for it, also where one is under way that gives way to others.
    virtual base::Status write_back_now() { return write_back(); }
    /// Whether there is room for only few more runs, unless the write-back under way ends first.
    virtual bool crowded() const { return false; }
    /// To be called once all logs are closed. Nothing is taken after.
    virtual base::Status close() { return base::ok(); }
};

/// With one syncfs. `disk` must outlive it.
base::Result<std::unique_ptr<SharedSync>> sync_by_volume(io::Disk& disk,
                                                         const std::string& directory);

}  // namespace storage
