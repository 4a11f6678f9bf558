#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "client/producer/batch.h"
#include "kafka/errors.h"

namespace client {

/// The way of closed batches to their partition: which may leave, with which numbers, and what an
/// answer means for them. Pure.
///
/// The leader takes each sequence once and in order, as it remembers the last batches of a
/// producer. So no more than it remembers are under way. One that knows nothing of a producer takes
/// any sequence: so they leave one at a time until the first has arrived, and again after a long
/// silence, for which it forgets a producer, and after each failure. If one is given up, those
/// behind it are refused, and begin again with the next epoch; whatever is still on its way with
/// the old one is refused from then on.
///
/// In a transaction the epoch is the coordinator's, and each begins with sequence 0, which leaders
/// check. What is refused there can't be sent again, so the transaction fails.
class Lane {
  public:
    static constexpr size_t most_in_flight = 5;
    static constexpr size_t most_partial = 2;

    struct Departure {
        BatchPtr batch;
        Numbers numbers;
    };
    /// Forgotten: it was given up before. Too large: it stays until replace() is called for it.
    enum class Outcome : uint8_t { delivered, again, failed, forgotten, too_large };

    explicit Lane(bool transactional = false)
        : transactional_(transactional), alone_(!transactional) {}

    void add(BatchPtr batch) { entries_.push_back({.batch = std::move(batch)}); }
    bool empty() const { return entries_.empty(); }
    size_t in_flight() const { return in_flight_; }
    /// Whether a batch is to leave that could still grow: each costs much more than a record.
    bool wants_more() const {
        return in_flight_ == entries_.size() && in_flight_ < std::min(most_now(), most_partial);
    }

    /// The next batch that may leave, which is under way then. `newest`: what the producer was
    /// given last.
    std::optional<Departure> next(const Identity& newest, base::InstantMs now);
    /// A batch under way was answered, or its connection was lost (network_exception). It is
    /// forgotten unless the outcome is `again` or `too_large`.
    Outcome answered(const Batch&, kafka::ErrorCode, base::InstantMs now);
    /// The pieces of a batch that was too large take its place and its sequence numbers.
    void replace(const Batch&, const std::vector<BatchPtr>& pieces);
    /// Those that have begun at `begun_by` or before, and were not given up yet. If they are under
    /// way, they may still arrive.
    std::vector<BatchPtr> give_up(base::InstantMs begun_by);
    /// When the first of the others has begun.
    std::optional<base::InstantMs> oldest() const;

    /// The partition is a new one: it knows of no batch that the former one has taken.
    void begin_anew() { epoch_over_ = alone_ = true; }
    /// Whether it will soon need another producer id than that one.
    bool outgrows(const Identity& newest) const;
    /// Whether batches have failed since the last one has arrived.
    bool failing() const { return failures_ > 0; }
    /// Until when nothing leaves after a failure.
    base::InstantMs pause_until() const { return pause_until_; }
    /// The cause of the failures is known to be gone.
    void reset_backoff() {
        failures_ = std::min(failures_, 1);
        pause_until_ = 0;
    }

  private:
    struct Entry {
        BatchPtr batch;
        int32_t sequence = -1;  // none yet
        bool in_flight = false;
        bool given_up = false;
        bool in_doubt = false;  // an attempt may have been appended
        /// It was split from a batch in doubt, which the leader can't recognize in its pieces.
        bool piece_in_doubt = false;
    };

    size_t most_now() const { return alone_ ? 1 : most_in_flight; }
    bool numbered(const Identity& newest);
    Outcome refused(Entry&, kafka::ErrorCode, bool alone, base::InstantMs now);
    Outcome pause(base::InstantMs now);

    const bool transactional_;
    std::deque<Entry> entries_;  // in their order
    size_t in_flight_ = 0;
    bool alone_;
    bool epoch_over_ = false;
    bool id_over_ = false;  // the leader knows a later epoch of it than this lane does
    Identity producer_;     // as this partition knows it
    int32_t next_sequence_ = 0;
    int failures_ = 0;  // since a batch has arrived
    base::InstantMs arrived_at_ = 0;
    base::InstantMs pause_until_ = 0;
};

}  // namespace client
