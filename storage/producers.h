#pragma once
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/markers.h"
#include "storage/producer_budget.h"
#include "storage/producer_states.h"

namespace storage {

/// What the first sequence number of a batch has to be.
enum class Sequences : uint8_t {
    /// The next one of its producer; any if the producer is not known.
    checked,
    /// The same, but 0 if it is not known: in transactions of version 2 each epoch begins with 0
    /// (KIP-890), so there would be records missing.
    checked_from_zero,
    /// Any: coordinators write for their clients, whose sequence numbers are not theirs.
    unchecked,
};

/// Whether a producer sends that sequence number after the other one. They begin anew after the
/// largest, so it is the shorter way between the two that counts.
constexpr bool is_later_sequence(int32_t sequence, int32_t than) {
    constexpr uint32_t largest = std::numeric_limits<int32_t>::max();
    const uint32_t ahead =
        (static_cast<uint32_t>(sequence) - static_cast<uint32_t>(than)) & largest;
    return ahead != 0 && ahead <= largest / 2;
}

/// What every idempotent producer wrote last to one partition, and the transactions that are open
/// there. A function of the log's content, apart from expiry and from the ProducerBudget, which
/// makes it forget the producers that wrote longest ago. Cheap to copy.
class Producers {
  public:
    static constexpr size_t max_expired_at_once = 32'768;

    /// What a batch says of its producer.
    struct Claim {
        base::ProducerId id{-1};
        int16_t epoch = -1;
        int32_t first_sequence = -1;
        int32_t last_sequence = -1;
        bool transactional = false;
    };

    /// Whether the batch may be appended; the earlier append if it is a retry; or 45, 47, 48.
    kafka::Outcome<std::optional<ProducerBatch>> check(const Claim&,
                                                       Sequences = Sequences::checked) const;
    /// Notes a batch that is in the log now.
    void record(const Claim&, const ProducerBatch&, base::TimestampMs now = -1);

    /// Why a marker may not be appended: its producer's epoch is too old (invalid_producer_epoch),
    /// or its coordinator's (transaction_coordinator_fenced). With `transaction_version` 2
    /// (KIP-890) each transaction has an epoch of its own, so a late marker can't end the next one.
    std::optional<kafka::Error> refuse(const kafka::TransactionMarker&,
                                       int16_t transaction_version) const;
    /// Notes a marker that is in the log now. Returns the first offset of the transaction that it
    /// ended; -1 if none was open here.
    base::Offset record_marker(const kafka::TransactionMarker&, base::TimestampMs timestamp,
                               base::TimestampMs now = -1);
    /// Corrects where the producer's open transaction begins; -1: it has none.
    void set_transaction_start(base::ProducerId, base::Offset first);
    /// For a log that restarts empty: the markers may have been among the records that it skips.
    void forget_transactions();
    /// Where the oldest open transaction began; the largest offset if there is none.
    base::Offset first_open() const;

    /// Only the producers that have an open transaction.
    Producers with_open_transactions() const;
    /// The state after a copy was promoted in this leader epoch. Its source's producers are
    /// forgotten, unless that would expose the records of an open transaction.
    Producers promoted(base::LeaderEpoch) const;
    /// The argument of the last promoted(); -1: none.
    base::LeaderEpoch promotion_epoch() const { return promotion_epoch_; }

    /// Forgets those that wrote nothing for `expiration_ms`. One call examines about
    /// `max_expired_at_once`, and the next continues from there.
    void expire(base::TimestampMs now, int64_t expiration_ms);
    /// After they were rebuilt from the log: counts all as seen at `now`, or when `before` saw
    /// them.
    void touch(base::TimestampMs now);
    void touch(const Producers& before);
    /// Forgets all producers that the budget has no room for. It takes long if there are many.
    void fit_budget();
    /// Leaves the room of these producers to those that are about to replace them.
    void release_budget() { usage_.set(0); }

    const ProducerStates& states() const { return states_; }

    /// Sorted by id, with a checksum. kDataLoss if it is not what serialize() wrote.
    std::string serialize() const;
    /// 1; 2 if it has the epochs of coordinators; 4 if it has a promotion epoch as well.
    uint8_t format() const;
    static base::Result<Producers> parse(std::string_view);

  private:
    void touch(base::ProducerId, base::TimestampMs now);
    /// If the budget is short, examines about `limit` producers and forgets the oldest of them.
    /// Returns whether it forgot any.
    bool forget_oldest(size_t limit);
    static kafka::Outcome<std::optional<ProducerBatch>> check_sequence(const ProducerState&,
                                                                       const Claim&);

    ProducerStates states_;
    std::set<base::Offset> open_;  // where the open transactions began
    base::LeaderEpoch promotion_epoch_ = -1;
    base::TimestampMs loaded_at_ = -1;  // the argument of touch()
    ProducerBudget::Usage usage_;
};

}  // namespace storage
