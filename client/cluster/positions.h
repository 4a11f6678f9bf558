#pragma once
#include <cstdint>

#include "client/wire/messages.h"

namespace client {

/// How a transaction ended. `unknown`: the coordinator could not confirm the result.
enum class Outcome : uint8_t { committed, aborted, unknown };

/// A consumer's interface to a transaction, which commits its offsets with the produced records.
class Positions {
  public:
    virtual ~Positions() = default;
    /// From now on only the transaction commits offsets. Throws if that is not possible.
    virtual void begin() = 0;
    /// The positions that changed since the last commit. Throws if partitions with returned records
    /// were reassigned, because their new owners read those records again.
    virtual GroupPositions uncommitted() = 0;
    /// Unless the transaction committed, rewinds the consumer to its last commit.
    virtual void end(Outcome) = 0;
};

}  // namespace client
