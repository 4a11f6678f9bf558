#pragma once
#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace io {

class Shard;

/// Overwrites blocks of a file and makes them durable, with no thread waiting for the disk. One
/// write at a time. Calls may come from any thread, but not concurrently.
class AsyncWriter {
  public:
    /// Positions and sizes are multiples of this.
    static constexpr uint64_t block_bytes = 4096;
    static constexpr uint64_t max_bytes = uint64_t{256} << 10;

    virtual ~AsyncWriter() = default;

    /// Once this is false, no write may be started.
    virtual bool is_usable() const { return true; }
    /// Copies the bytes and starts the write. Call on `shard`, whose event loop calls `ended` once
    /// afterwards, normally when the write has ended. The next write may start only after that and
    /// after wait(). `ended` must keep this writer alive.
    virtual void start(Shard& shard, uint64_t position, base::View bytes,
                       base::Function<void()> ended) = 0;
    /// Whether wait() would return without blocking.
    virtual bool is_done() = 0;
    /// The write's result, with the errors of File::write_at() and File::sync(). It does not depend
    /// on the event loop, so the shard itself may call it. Call once for each write.
    virtual base::Status wait() = 0;
};

}  // namespace io
