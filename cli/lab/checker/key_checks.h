#pragma once
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "cli/lab/checker/trace.h"

namespace lab {

/// Checks the promises of a compacted partition: each key has its last value, and a deleted key has
/// none. Each key has one writer, so its values arrive in the order in which they were sent.
class KeyChecks {
  public:
    /// Handles send (invoke) and drain events of compacted partitions, and ignores all others.
    void take(const Trace&, const Event&);
    /// Call this after judge(Trace&), when the outcome of each value is known.
    void judge(Trace&) const;

  private:
    struct Change {
        Value value;
        bool deletes = false;
    };
    struct History {
        std::vector<Change> changes;
        // The last message that the final reader received.
        base::Offset read_at = -1;
        Key read = 0;
    };
    /// The last acknowledged change, and whether the key may have no value.
    struct Model {
        const Change* last = nullptr;
        base::Offset last_at = -1;  // -1: unknown
        bool may_be_deleted = false;
    };

    static Model model_of(Trace&, const History&);
    static void judge(Trace&, uint32_t partition, uint64_t key, const History&);

    std::map<std::pair<uint32_t, uint64_t>, History> keys_;  // by partition and key
};

}  // namespace lab
