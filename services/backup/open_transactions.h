#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "common/kafka/records/batch.h"
#include "services/backup/catalog.h"

namespace backup {

/// The transactions that have no marker yet, while a partition is copied.
///
/// The winner of an unclean election may continue after the tier's last offset, so that the marker
/// of tiered records is lost. Only the tier then has their outcome, which the backup must record.
class OpenTransactions {
  public:
    /// Gets a producer, and the offset of one of its records in the tier.
    using IsAborted = std::function<base::Result<bool>(base::ProducerId, base::Offset)>;

    /// Continues after the copy's last chunk.
    explicit OpenTransactions(const Partition& copy);

    bool begins_epoch(const kafka::BatchView& next) const { return next.leader_epoch() != epoch_; }
    /// The copy already has an outcome for a batch that is copied again after small chunks were
    /// dropped.
    void add(const kafka::BatchView&, const Partition& copy);
    /// Also begins the next chunk.
    void write_to(Chunk&);
    /// Ends those whose last batch lies below `local_start`, and adds their outcomes to the copy.
    base::Status resolve_tiered(base::Offset local_start, const IsAborted&, Partition& copy);

  private:
    void end(base::ProducerId, base::Offset, bool is_aborted);

    std::map<base::ProducerId, base::Offset> last_offsets_;
    std::set<base::ProducerId> carried_;  // those that were open before the current chunk
    std::vector<Chunk::Ending> endings_;  // of those
    base::LeaderEpoch epoch_ = -1;
};

/// That of the transaction whose last record has this offset; null if only a marker tells it.
const Outcome* find_outcome(const Partition&, base::Offset last_offset);

}  // namespace backup
