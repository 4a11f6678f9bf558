#pragma once
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "broker/audit/event.h"
#include "common/base/time.h"

namespace broker::audit {

/// Event counts by outcome.
struct Counts {
    uint64_t recorded = 0;  // got their own record
    uint64_t folded = 0;    // counted in the record of an equal event
    uint64_t dropped = 0;
    size_t queued_bytes = 0;
};

/// The records of one category that wait to be written. Pure.
///
/// Every change gets a record. In the other categories, the first of several equal events in a
/// window gets a record immediately, and its repeats share one at the end of the window. Events
/// over a limit are dropped, and a record at the end of the window reports their count.
class Queue {
  public:
    static constexpr base::InstantMs kWindowMs = 60'000;

    struct Limits {
        size_t queued_bytes = 16 << 20;
        /// The total size of the distinct events in one window. This bounds the topic's growth
        /// rate.
        size_t window_bytes = 2 << 20;
        /// The share of one principal at one address, so that a flood from it does not hide others.
        size_t source_bytes = 128 << 10;
    };
    struct Record {
        base::TimestampMs time = 0;
        std::string value;
    };

    /// `started`: when the broker started, which makes the ids of records unique.
    Queue(Category, int32_t broker, base::TimestampMs started, Limits);

    /// The event must already be clipped.
    void add(Event, base::InstantMs now);
    /// Ends the window if it is due.
    void tick(base::InstantMs now);
    void end_window();

    const std::deque<Record>& records() const { return records_; }
    /// Removes the oldest records, once they have been written.
    void pop(size_t count);
    /// The total number of records popped.
    uint64_t written() const { return written_; }
    const Counts& counts() const { return counts_; }

  private:
    struct Repeats {
        Event last;  // its `count` is the number of repeats
        size_t charged_bytes = 0;
    };

    void fold(Event);
    bool charge(const Client&, size_t bytes);
    bool push(const Event&);
    void drop(const Event&);

    const Category category_;
    const int32_t broker_;
    const std::string id_prefix_;
    const Limits limits_;
    std::deque<Record> records_;
    uint64_t written_ = 0;
    Counts counts_;

    std::optional<base::InstantMs> window_end_;  // unset: the next event begins a window
    std::map<std::string, Repeats> seen_;
    std::map<std::string, size_t> source_bytes_;
    size_t window_bytes_ = 0;
    Event dropped_;  // counts the drops that no record reports yet
};

}  // namespace broker::audit
