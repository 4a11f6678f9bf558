#pragma once
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/key_range.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_transactions.h"
#include "services/transactions/config.h"
#include "services/transactions/decisions.h"
#include "services/transactions/effects.h"
#include "services/transactions/records.h"

namespace transactions {

using ListedTransaction = kafka::ListTransactionsResponse::TransactionState;

/// The state of one coordinator: the transactional ids of one partition of __transaction_state.
/// Pure: requests, time and outcomes come in, and effects go out. A new coordinator rebuilds the
/// state by replaying the log.
///
/// An id changes by one record at a time, which takes effect once it is committed. Requests that
/// arrive meanwhile get `concurrent_transactions`, and a failed write changes nothing. The one
/// exception is a transaction's first record, which may directly follow the pending Complete*
/// record of the previous transaction, and implies it.
///
///     Empty, Complete* -> Ongoing -> Prepare* -> (a marker in every partition) -> Complete*
///
/// The contract with the shell, which matches that of groups::Groups for the calls they share:
/// - Writes go to the log in the order of their ids, with acks=all. The shell calls persisted() for
///   each: without an error only once the record is below the high watermark, because markers are
///   sent then, and with an error only if the record is certainly not in the log. If the outcome is
///   unknown, the shell discards this object and replays the log up to its current end.
/// - A follower replays records as they are committed. When elected, it replays up to the log end
///   offset at that time, and calls loaded() with its leader epoch once its metadata has reached
///   that epoch. When it loses leadership or its leader epoch rises, it discards this object:
///   partitions may have seen markers of a later epoch, and would reject this one's forever.
/// - Results of writes, markers and producer id allocations that arrive after the object was
///   discarded must be dropped: its successor numbers from 1 again, possibly in the same leader
///   epoch.
/// - Requests and verify() are allowed only while no other broker can lead the partition, because
///   some complete without a write.
/// - If a write is slow, the shell may fail the request with `coordinator_not_available` and drop
///   the later response. Until then, other requests for the id get `concurrent_transactions`.
/// - The shell calls marked() once for each partition of Markers, with the leader's result or the
///   reason why there is none: `leader_not_available`, or `network_exception` for a lost connection
///   or a node too old for markers. The leader returns `none` once its marker is committed. A
///   partition that is no longer in the metadata counts as done (`none`); an offline one does not.
///   So add() accepts only partitions in this node's metadata, even from their leader; the shell
///   rejects others with `unknown_topic_or_partition`.
/// - A marker with `client_version` 0 must not arrive after its outcome was reported: it would end
///   the next transaction, which has the same epoch.
class Transactions {
  public:
    struct Stats {
        size_t ids = 0;
        size_t open = 0;         // transactions, including those with markers in flight
        int64_t overdue_ms = 0;  // the most that one of them exceeds its timeout by
        double used = 0;         // the fraction of id capacity in use; new ids fail from 1 on
    };

    static constexpr base::InstantMs never = std::numeric_limits<base::InstantMs>::max();
    /// The number of ids that next_range() and tick() handle at a time.
    static constexpr size_t max_ids_per_step = 250;

    explicit Transactions(const Config& config) : config_(&config) {}

    /// Call for each record of the log, in order, and then loaded() for every id to start serving.
    /// No other function may be called before that.
    void replay(TransactionRecord);
    /// Sends the markers of prepared transactions, and resumes the timeouts of open ones.
    Effects loaded(Now, base::LeaderEpoch, const base::KeyRange& = {});
    /// The range of ids, starting at `from`, that fits in one event loop iteration.
    base::KeyRange next_range(const std::string& from) const {
        return base::next_range(ids_, from, max_ids_per_step);
    }

    // Requests. Each gets exactly one response, now or later.
    Effects initialize(Now, const InitProducerId&, RequestId);
    Effects add(Now, const AddPartitions&, RequestId);
    Effects end(Now, const EndTransaction&, RequestId);

    /// Handles a verify-only AddPartitionsToTxn from the newest committed record. Returns an error
    /// code for each partition, in order: `transaction_abortable` if it is not in the transaction.
    std::vector<kafka::ErrorCode> verify(const AddPartitions&) const;
    /// Returns `transactional_id_not_found` for an unknown id.
    kafka::DescribeTransactionsResponse::TransactionState describe(
        const std::string& transactional_id) const;
    /// Applies the request's filters, except for its pattern, which the caller must apply.
    std::vector<ListedTransaction> list(const kafka::ListTransactionsRequest&, Now,
                                        const base::KeyRange& = {}) const;

    /// Supplies one of the ids requested by Effects::new_producer_ids, or the allocation's error.
    Effects new_producer_id(Now, kafka::Outcome<int64_t>);
    Effects persisted(Now, WriteId, kafka::ErrorCode);
    Effects marked(Now, const MarkersId&, const Partition&, kafka::ErrorCode);
    /// Handles some or all of the work that is due. Nothing is due before alarm().
    Effects tick(Now);
    base::InstantMs alarm() const { return alarms_.empty() ? never : alarms_.begin()->first; }
    /// Deletes the ids that have been unused for the configured time. Needs a trusted wall clock.
    Effects expire(Now, const base::KeyRange& = {});
    /// Fails all waiting requests with `reason`. No function may be called afterwards.
    Effects stop(Now, kafka::ErrorCode reason);

    /// The id's newest committed value; null if there is none.
    const TransactionValue* find(const std::string& transactional_id) const;
    /// The partitions that still lack the transaction's marker; null if no markers are in flight.
    const std::set<Partition>* unmarked(const std::string& transactional_id) const;
    /// Whether a commit is being decided, or lacks one of its markers.
    bool is_committing() const;
    size_t size() const { return ids_.size(); }
    Stats stats(Now) const;

  private:
    struct Memory {  // bytes
        size_t all = 0;
        size_t partitions_bytes = 0;

        void operator+=(const Memory& m) {
            *this = {all + m.all, partitions_bytes + m.partitions_bytes};
        }
        void operator-=(const Memory& m) {
            *this = {all - m.all, partitions_bytes - m.partitions_bytes};
        }
    };
    struct Pending {  // a write in flight
        WriteId write = 0;
        std::optional<TransactionValue> next;  // nullopt: a tombstone
        Response response;
    };
    struct Marking {
        MarkersId id;
        std::set<Partition> left;       // partitions without a marker yet
        std::set<Partition> to_resend;  // those whose marker must be resent
        int64_t retries = 0;
    };
    struct Entry {
        std::optional<TransactionValue> value;  // nullopt while the first record is pending
        std::optional<Pending> pending;
        /// The previous transaction's Complete* record, while the next one's first record is
        /// pending.
        std::optional<Pending> completing;
        std::optional<Marking> marking;  // while prepared
        /// When an ongoing transaction times out, or when a prepared one retries a failed step.
        base::InstantMs due = never;
        base::InstantMs alarm = never;  // its key in alarms_

        /// Whether the pending record is a Complete* record.
        bool completes() const {
            return pending && pending->next && is_complete(pending->next->state);
        }
    };
    using Entries = std::map<std::string, Entry>;
    using IdEntry = Entries::value_type;
    using NeedsProducerId = std::variant<InitProducerId, EndTransaction>;

    DecisionContext context(Now) const;
    void decide(const InitProducerId&, RequestId, Turn&);
    void decide(IdEntry&, const AddPartitions&, RequestId, Turn&);
    void decide(const EndTransaction&, RequestId, Turn&);
    /// Whether a new producer id is available or not needed. If not, the request waits for one.
    bool has_producer_id(const Decision&, NeedsProducerId, RequestId, Turn&);
    /// Responds, after the decision's write if it has one.
    void carry_out(const std::string& id, Decision, RequestId, Turn&);
    /// Writes the value, or a tombstone for nullopt.
    void write(IdEntry&, std::optional<TransactionValue>, Response, Turn&);
    static Memory memory_of(const std::string& id, const std::optional<TransactionValue>&);
    double capacity_used() const;
    /// Replaces the committed value. The caller has already counted the new value's memory.
    void set_value(IdEntry&, std::optional<TransactionValue>);

    // progress.cc
    void committed(IdEntry&, Pending, Turn&);
    void failed(IdEntry&, const Pending&, kafka::ErrorCode, Turn&);
    void begin_markers(IdEntry&, Turn&);
    void send_markers(const IdEntry&, std::set<Partition>, Turn&) const;
    void complete(IdEntry&, Turn&);
    void erase(const std::string& id);
    void set_alarm(IdEntry&);

    const Config* config_;
    base::LeaderEpoch coordinator_epoch_ = -1;  // -1 while following
    Entries ids_;
    Memory memory_;                                // of all values, committed and pending
    std::multiset<base::TimestampMs> open_until_;  // when each open transaction times out
    std::set<std::pair<base::InstantMs, std::string>> alarms_;
    WriteId last_write_ = 0;
    uint64_t last_markers_ = 0;
    std::map<WriteId, std::string> writes_;      // the transactional id of each write
    std::map<MarkersId, std::string> markings_;  // likewise
    std::vector<int64_t> unused_producer_ids_;   // empty while a request waits for one
    std::deque<std::pair<NeedsProducerId, RequestId>> waiting_;
};

/// Whether a partition needs no further marker after this result.
bool is_marked(kafka::ErrorCode result);

/// The request's state filters that are not states in Kafka.
std::vector<std::string> unknown_states(const kafka::ListTransactionsRequest&);

/// Kafka's name: "PrepareCommit".
std::string_view name(State);

}  // namespace transactions
