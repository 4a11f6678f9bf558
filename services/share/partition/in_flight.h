#pragma once
#include <cstdint>
#include <map>
#include <ranges>
#include <string>

#include "common/base/time.h"
#include "services/share/partition/events.h"

namespace share {

inline bool is_complete(DeliveryState state) {
    return state == DeliveryState::acknowledged || state == DeliveryState::archived;
}

/// The reason for a change of state.
enum class Cause : uint8_t { other, accepted, released, rejected, expired };

/// The state that all records of a range share.
struct Delivery {
    DeliveryState state = DeliveryState::available;
    int16_t count = 0;
    std::string member = {};  // acquired: the holder
    /// acquired: when the lock expires. available: when the redelivery backoff ends; 0: it has.
    base::InstantMs deadline = 0;
    int64_t delivered_with = 0;  // the number of records in its last delivery
    bool dead_lettered = false;  // archiving: it is in the dead-letter topic
    Cause cause = Cause::other;  // of the pending change; archiving: of that state
    /// The write that changes `state` to `target`. Until it completes, no other event applies.
    WriteId write = kNoWrite;
    DeliveryState target = DeliveryState::available;

    bool pending() const { return write != kNoWrite; }
    /// Its state if the pending write succeeds.
    DeliveryState projected() const { return pending() ? target : state; }
    bool operator==(const Delivery&) const = default;
};

/// The records from a share partition's start offset to its end offset, as ranges without holes.
class InFlightRecords {
  public:
    struct Range : Delivery {
        base::Offset first = 0;
        base::Offset last = 0;

        int64_t size() const { return last - first + 1; }
    };

    explicit InFlightRecords(base::Offset start) : start_(start), end_(start) {}

    base::Offset start() const { return start_; }
    /// The offset after the last record in flight.
    base::Offset end() const { return end_; }
    size_t range_count() const { return ranges_.size(); }

    /// Callers may change a range's Delivery, but not its offsets.
    auto all() { return std::views::values(ranges_); }
    auto all() const { return std::views::values(ranges_); }
    /// The ranges that end at or after the offset.
    auto from(base::Offset offset) const {
        return std::views::values(
            std::ranges::subrange(ranges_.lower_bound(offset), ranges_.end()));
    }
    /// The ranges that cover exactly [first, last], less what is below the start offset. Offsets
    /// past the end are added as available.
    auto isolate(base::Offset first, base::Offset last) {
        extend_to(last + 1);
        split_at(first);
        split_at(last + 1);
        return std::views::values(
            std::ranges::subrange(ranges_.lower_bound(first), ranges_.upper_bound(last)));
    }

    /// Moves the start offset up, and forgets the records below it.
    void drop_below(base::Offset);
    /// Moves the start offset past the complete records at the front, and merges equal neighbours.
    void normalize();

  private:
    void extend_to(base::Offset end);
    void split_at(base::Offset);

    base::Offset start_;
    base::Offset end_;
    std::map<base::Offset, Range> ranges_;  // by last offset
};

}  // namespace share
