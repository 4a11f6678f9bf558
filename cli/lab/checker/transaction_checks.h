#pragma once
#include <cstdint>
#include <vector>

#include "cli/lab/checker/trace.h"
#include "common/base/status.h"

namespace lab {

/// Checks transactions. All readers of a history read committed records only, so they must see
/// either all of a transaction or none of it.
class TransactionChecks {
  public:
    /// Handles a commit_values event. kDataLoss: its values can't be committed together.
    base::Status take(Trace&, const Event&);
    /// Call this after judge(Trace&), when the drained values are known.
    void judge(Trace&) const;

    uint64_t committed() const { return committed_; }
    uint64_t in_doubt() const { return transactions_.size() - committed_; }

  private:
    /// The values that a process tried to commit, as a range of counters.
    struct Transaction {
        uint32_t process = 0;
        uint64_t first = 0;
        uint64_t end = 0;
    };

    void judge(Trace&, const Transaction&) const;

    std::vector<Transaction> transactions_;
    uint64_t committed_ = 0;
};

}  // namespace lab
