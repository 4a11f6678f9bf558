#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/transactions/effects.h"
#include "services/transactions/records.h"
#include "services/transactions/sim/partition.h"

namespace transactions::sim {

/// An independent model of the committed log and of each transaction's outcome, with the invariants
/// that relate them. Every check returns the violation, or nullopt.
class Ghost {
  public:
    using Violation = std::optional<std::string>;

    /// A record is below the high watermark.
    Violation committed(const Record&);
    /// The coordinator has sent markers.
    Violation sent(const Markers&) const;
    /// A partition has appended a record.
    Violation appended(const Produce&) const;
    /// A partition has appended a marker, which ended these transactions.
    Violation marked(const Markers&, const Partition&, const std::vector<uint64_t>& transactions);

    /// InitProducerId has returned this producer to a client, so all earlier ones are fenced.
    void initialized(const std::string& id, const Producer& p) { newest_[id] = p; }
    void requested(uint64_t transaction, bool commit) { requested_.insert({transaction, commit}); }
    Violation acknowledged(uint64_t transaction, bool commit) {
        return outcome(transaction, commit);
    }

    const std::map<std::string, TransactionValue>& ids() const { return ids_; }
    size_t records() const { return records_; }
    size_t transactions() const { return outcomes_.size(); }

  private:
    Violation follows(const std::string& id, const TransactionValue* before,
                      const TransactionValue& now) const;
    Violation outcome(uint64_t transaction, bool commit);

    std::map<std::string, TransactionValue> ids_;
    std::map<std::string, Producer> newest_;             // the newest given to a client
    std::map<std::string, std::set<Partition>> marked_;  // since the newest Prepare
    std::set<int64_t> producer_ids_;
    std::set<std::pair<uint64_t, bool>> requested_;
    std::map<uint64_t, bool> outcomes_;  // by transaction; true: committed
    size_t records_ = 0;
};

}  // namespace transactions::sim
