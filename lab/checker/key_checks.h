#pragma once
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "lab/checker/trace.h"

namespace lab {

/// What a compacted partition promises: of each key its last value is there, and a key that was
/// deleted has none. Each key has one writer, so its values come in the order in which they were
/// sent.
class KeyChecks {
  public:
    /// send (invoke) and drain. Others, and those of other partitions, are none of its business.
    void take(const Trace&, const Event&);
    /// After judge(): what became of each value is known.
    void judge(Trace&) const;

  private:
    struct Change {
        Value value;
        bool deletes = false;
    };
    struct History {
        std::vector<Change> changes;
        // What the last reader got last.
        base::Offset read_at = -1;
        Key read = 0;
    };
    /// What was acknowledged last, and what else may have come after it.
    struct Model {
        const Change* last = nullptr;
        base::Offset last_at = -1;  // -1: not told
        bool may_be_deleted = false;
    };

    static Model model_of(Trace&, const History&);
    static void judge(Trace&, uint32_t partition, uint64_t key, const History&);

    std::map<std::pair<uint32_t, uint64_t>, History> keys_;  // by partition and key
};

}  // namespace lab
