#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "client/producer/batch.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"

namespace client {

/// The closed batches of one partition. Decides which batch may be sent and with which sequence,
/// and what a response means for it. Pure.
///
/// The leader accepts each sequence once and in order, by remembering a producer's last batches, so
/// no more than it remembers may be in flight. A leader that does not know the producer accepts any
/// sequence. Batches are therefore sent one at a time until the first is acknowledged, and again
/// after a failure, or after an idle period in which the leader may have forgotten the producer.
/// When a batch is abandoned, the leader rejects those after it. They restart with the next epoch,
/// which fences anything still in flight with the old one.
///
/// In a transaction the coordinator assigns the epoch, and leaders check that each epoch starts at
/// sequence 0. A rejected sequence can't be renumbered there, so the transaction fails.
class SendQueue {
  public:
    static constexpr size_t max_in_flight = 5;
    static constexpr size_t max_partial_in_flight = 2;

    struct Attempt {
        BatchPtr batch;
        ProducerState producer_state;
    };
    /// `abandoned`: by an earlier abandon(). `too_large`: queued until replace() is called for it.
    enum class Outcome : uint8_t { delivered, retry, failed, abandoned, too_large };

    explicit SendQueue(bool transactional = false)
        : transactional_(transactional), one_at_a_time_(!transactional) {}

    void add(BatchPtr batch) { entries_.push_back({.batch = std::move(batch)}); }
    bool empty() const { return entries_.empty(); }
    size_t in_flight() const { return in_flight_; }
    /// Whether to send a batch that is not full yet. A batch costs much more than a record.
    bool wants_more() const {
        return in_flight_ == entries_.size() &&
               in_flight_ < std::min(in_flight_limit(), max_partial_in_flight);
    }

    /// Returns the next batch that may be sent, and marks it as in flight. `latest` is the
    /// producer's most recent id and epoch.
    std::optional<Attempt> next(const Identity& latest, base::InstantMs now);
    /// Handles the response to a batch in flight, or network_exception if the connection was lost.
    /// Removes the batch unless the outcome is `retry` or `too_large`.
    Outcome handle_response(const Batch&, kafka::ErrorCode, base::InstantMs now);
    /// Replaces an oversized batch with its pieces, which inherit its sequence numbers.
    void replace(const Batch&, const std::vector<BatchPtr>& pieces);
    /// Abandons and returns the batches created at or before `created_by`, each only once. Those in
    /// flight may still be appended.
    std::vector<BatchPtr> abandon(base::InstantMs created_by);
    /// The creation time of the oldest batch that is not abandoned.
    std::optional<base::InstantMs> oldest() const;

    /// The partition was recreated, and knows none of the batches that the old one accepted.
    void reset() { needs_epoch_bump_ = one_at_a_time_ = true; }
    /// Whether the queue needs, or will soon need, a producer id other than `latest`.
    bool needs_new_id(const Identity& latest) const;
    /// Whether an attempt has failed since the last acknowledgement.
    bool is_failing() const { return failures_ > 0; }
    /// Nothing is sent before this time after a failure.
    base::InstantMs retry_at() const { return retry_at_; }
    /// Call when the cause of the failures is known to be gone.
    void reset_backoff() {
        failures_ = std::min(failures_, 1);
        retry_at_ = 0;
    }

  private:
    struct Entry {
        BatchPtr batch;
        int32_t sequence = -1;  // -1: not assigned yet
        bool in_flight = false;
        bool abandoned = false;
        bool in_doubt = false;  // an attempt may have been appended
        /// It was split from a batch in doubt, which the leader can't recognize in its pieces.
        bool piece_in_doubt = false;
    };

    size_t in_flight_limit() const { return one_at_a_time_ ? 1 : max_in_flight; }
    bool ensure_epoch(const Identity& latest);
    Outcome handle_error(Entry&, kafka::ErrorCode, bool alone, base::InstantMs now);
    Outcome back_off(base::InstantMs now);

    const bool transactional_;
    std::deque<Entry> entries_;  // oldest first
    size_t in_flight_ = 0;
    bool one_at_a_time_;
    bool needs_epoch_bump_ = false;
    bool id_fenced_ = false;  // the leader knows a later epoch than this queue
    Identity producer_;       // as this partition knows it
    int32_t next_sequence_ = 0;
    int failures_ = 0;  // since the last acknowledgement
    base::InstantMs delivered_at_ = 0;
    base::InstantMs retry_at_ = 0;
};

}  // namespace client
