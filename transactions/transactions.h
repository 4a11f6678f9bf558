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

#include "base/key_range.h"
#include "kafka/messages/describe_transactions.h"
#include "kafka/messages/list_transactions.h"
#include "transactions/config.h"
#include "transactions/decisions.h"
#include "transactions/effects.h"
#include "transactions/records.h"

namespace transactions {

using ListedTransaction = kafka::ListTransactionsResponse::TransactionState;

/// Everything that one coordinator knows: the transactional ids of one partition of
/// __transaction_state. Pure: requests, time and outcomes come in, effects go out; a new
/// coordinator's state is the replay of the log.
///
/// An id changes by one record at a time: decided, written, and true once it is committed. What is
/// asked meanwhile gets 51, and a write that failed leaves nothing behind. Only the first record of
/// a transaction may follow the Complete* of the one before at once: it stands for both.
///
///     Empty, Complete* -> Ongoing -> Prepare* -> (a marker in every partition) -> Complete*
///
/// The contract with the shell, which is that of groups::Groups where they have the same calls:
/// - Writes go to the log in the order of their ids, with acks=all. persisted() is called for each;
///   without an error only once its record is below the high watermark, as markers leave then; with
///   one only when it is certain that the record is not in the log. When that is unknown, the shell
///   ends this object and replays anew, to where the log ends at that moment.
/// - A follower replays what is committed as it comes. On its election it goes on to where the log
///   ended then, and calls loaded() with its leader epoch, once its metadata is as new as that.
///   When it no longer leads, or its leader epoch rises, it ends this object: partitions may have
///   seen markers of a later epoch, and would refuse this one's for ever.
/// - What an object has begun is no successor's. Outcomes of writes and of markers and producer ids
///   that come after its end are dropped: the next one numbers its own from 1 again, perhaps in the
///   same leader epoch.
/// - Requests and verify() come only while no other broker can lead the partition, as some are
///   answered without a write.
/// - It may answer a request itself, with 15, when a write takes long, and drops the answer that
///   comes later. Until that, whatever else is asked of the id gets 51.
/// - For each partition of Markers it calls marked() once, with the leader's answer or why there is
///   none (5 without a leader, 13 for a lost connection, and for a node whose version has no
///   markers). The leader answers 0 once its marker is committed. A partition that the metadata no
///   longer has counts as done (0); one that is offline does not. So add() is only for partitions
///   that this node's metadata has, also when their leader asks: the others are refused with 3.
///   No marker of `client_version` 0 may arrive after its outcome was told: it would end the next
///   transaction, which has the same epoch.
class Transactions {
  public:
    struct Figures {
        size_t ids = 0;
        size_t open = 0;         // transactions, also those whose markers are on their way
        int64_t overdue_ms = 0;  // by so much one of them exceeds its time-out, at most
        double used = 0;         // share of the room for ids; from 1 on, new ones are refused
    };

    static constexpr base::InstantMs never = std::numeric_limits<base::InstantMs>::max();
    /// How many next_range() and tick() take at a time.
    static constexpr size_t max_ids_in_a_turn = 250;

    explicit Transactions(const Config& config) : config_(&config) {}

    /// Records of the log, in order, over any time; then loaded(), once for each id, when it begins
    /// to serve. Nothing else before.
    void replay(TransactionRecord);
    /// Sends the markers of what was decided, and goes on to count time-outs.
    Effects loaded(Now, base::LeaderEpoch, const base::KeyRange& = {});
    /// The ids from that one on that one turn of the event loop has time for.
    base::KeyRange next_range(const std::string& from) const {
        return base::next_range(ids_, from, max_ids_in_a_turn);
    }

    // Requests, each with one answer, now or later.
    Effects initialize(Now, const InitProducerId&, RequestId);
    Effects add(Now, const AddPartitions&, RequestId);
    Effects end(Now, const EndTransaction&, RequestId);

    /// For AddPartitionsToTxn that only verifies, by the newest committed record: the error of each
    /// partition, in their order. 120 for one that is not in the transaction.
    std::vector<kafka::ErrorCode> verify(const AddPartitions&) const;
    /// 105 if there is no such id.
    kafka::DescribeTransactionsResponse::TransactionState describe(
        const std::string& transactional_id) const;
    /// But for the request's pattern, which is the caller's to apply.
    std::vector<ListedTransaction> list(const kafka::ListTransactionsRequest&, Now,
                                        const base::KeyRange& = {}) const;

    /// One for each that was asked for in Effects, or why there is none.
    Effects new_producer_id(Now, kafka::Outcome<int64_t>);
    Effects persisted(Now, WriteId, kafka::ErrorCode);
    Effects marked(Now, const MarkersId&, const Partition&, kafka::ErrorCode);
    /// Carries out what is due, or a part of it; nothing is before alarm().
    Effects tick(Now);
    base::InstantMs alarm() const { return alarms_.empty() ? never : alarms_.begin()->first; }
    /// Drops ids that nobody has used for the configured time, by a wall clock that can be trusted.
    Effects expire(Now, const base::KeyRange& = {});
    /// The coordinator leaves: whatever waits is refused with `why`. Nothing may be called after.
    Effects stop(Now, kafka::ErrorCode why);

    /// As its newest committed record says; null: there is none.
    const TransactionValue* find(const std::string& transactional_id) const;
    /// Where its prepared transaction has no marker yet; null: none is on its way.
    const std::set<Partition>* unmarked(const std::string& transactional_id) const;
    size_t size() const { return ids_.size(); }
    Figures figures(Now) const;

  private:
    struct Memory {  // bytes
        size_t all = 0;
        size_t of_partitions = 0;

        void operator+=(const Memory& m) { *this = {all + m.all, of_partitions + m.of_partitions}; }
        void operator-=(const Memory& m) { *this = {all - m.all, of_partitions - m.of_partitions}; }
    };
    struct Pending {  // a record on its way to the log
        WriteId write = 0;
        std::optional<TransactionValue> next;  // none: a tombstone
        Answer answer;
    };
    struct Marking {
        MarkersId id;
        std::set<Partition> left;     // without a marker yet
        std::set<Partition> unasked;  // of those, the ones whose leader must be asked again
        int32_t retry_ms = 0;
    };
    struct Entry {
        std::optional<TransactionValue> value;  // none: the first record is pending
        std::optional<Pending> pending;
        /// That the last transaction is complete, while the next one's first record is pending.
        std::optional<Pending> completing;
        std::optional<Marking> marking;  // while prepared
        /// Ongoing: when it times out. Prepared: when to try again what has failed.
        base::InstantMs due = never;
        base::InstantMs alarm = never;  // as it stands in alarms_

        /// Only the record that says so is not committed yet.
        bool completes() const {
            return pending && pending->next && is_complete(pending->next->state);
        }
    };
    using Entries = std::map<std::string, Entry>;
    using One = Entries::value_type;
    using NeedsProducerId = std::variant<InitProducerId, EndTransaction>;

    Given given(Now) const;
    void decide(const InitProducerId&, RequestId, Turn&);
    void decide(One&, const AddPartitions&, RequestId, Turn&);
    void decide(const EndTransaction&, RequestId, Turn&);
    /// Whether the decision has what it needs; if not, the request waits for a new producer id.
    bool has_producer_id(const Decision&, NeedsProducerId, RequestId, Turn&);
    /// Answers, after the write if there is one.
    void carry_out(const std::string& id, Decision, RequestId, Turn&);
    /// No value: a tombstone.
    void write(One&, std::optional<TransactionValue>, Answer, Turn&);
    static Memory memory_of(const std::string& id, const std::optional<TransactionValue>&);
    double room_used() const;
    /// Replaces the committed value. The caller has counted the memory of the new one.
    void set_value(One&, std::optional<TransactionValue>);

    // progress.cc
    void committed(One&, Pending, Turn&);
    void failed(One&, const Pending&, kafka::ErrorCode, Turn&);
    void begin_markers(One&, Turn&);
    void send_markers(const One&, std::set<Partition>, Turn&) const;
    void complete(One&, Turn&);
    void erase(const std::string& id);
    void set_alarm(One&);

    const Config* config_;
    base::LeaderEpoch coordinator_epoch_ = -1;  // -1: follows
    Entries ids_;
    Memory memory_;                                // of all values, committed and pending
    std::multiset<base::TimestampMs> open_until_;  // when each open transaction times out
    std::set<std::pair<base::InstantMs, std::string>> alarms_;
    WriteId last_write_ = 0;
    uint64_t last_markers_ = 0;
    std::map<WriteId, std::string> writes_;      // whose they are
    std::map<MarkersId, std::string> markings_;  // likewise
    std::vector<int64_t> unused_producer_ids_;   // none while a request waits for one
    std::deque<std::pair<NeedsProducerId, RequestId>> waiting_;
};

/// Whether a partition needs no further marker after this answer.
bool is_marked(kafka::ErrorCode answer);

/// Those of the request's filters that are no state in Kafka.
std::vector<std::string> unknown_states(const kafka::ListTransactionsRequest&);

/// Kafka's name: "PrepareCommit".
std::string_view name(State);

}  // namespace transactions
