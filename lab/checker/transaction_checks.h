#pragma once
#include <cstdint>
#include <vector>

#include "base/status.h"
#include "lab/checker/trace.h"

namespace lab {

/// The rules about transactions. All readers of a history read committed records only, so of a
/// transaction they get everything, or nothing.
class TransactionChecks {
  public:
    /// commit_values. kDataLoss: of values that can't be committed together.
    base::Status take(Trace&, const Event&);
    /// After judge(): what was drained is known.
    void judge(Trace&) const;

    uint64_t committed() const { return committed_; }
    uint64_t in_doubt() const { return transactions_.size() - committed_; }

  private:
    /// What a process wanted to commit, by the counters of its values.
    struct Transaction {
        uint32_t process = 0;
        uint64_t first = 0;
        uint64_t end = 0;
        int64_t time_ns = 0;
    };

    void judge(Trace&, const Transaction&) const;

    std::vector<Transaction> transactions_;
    uint64_t committed_ = 0;
};

}  // namespace lab
