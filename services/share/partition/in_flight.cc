#include "services/share/partition/in_flight.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace share {

void InFlightRecords::extend_to(base::Offset end) {
    if (end <= end_) return;
    ranges_.emplace_hint(ranges_.end(), end - 1, Range{{}, end_, end - 1});
    end_ = end;
}

void InFlightRecords::split_at(base::Offset offset) {
    const auto tail = ranges_.lower_bound(offset);
    if (tail == ranges_.end() || tail->second.first >= offset) return;
    Range head = tail->second;
    head.last = offset - 1;
    tail->second.first = offset;
    ranges_.emplace_hint(tail, offset - 1, std::move(head));
}

void InFlightRecords::drop_below(base::Offset offset) {
    if (offset <= start_) return;
    split_at(offset);
    ranges_.erase(ranges_.begin(), ranges_.lower_bound(offset));
    start_ = offset;
    end_ = std::max(end_, offset);
}

void InFlightRecords::normalize() {
    while (!ranges_.empty() && is_complete(ranges_.begin()->second.state))
        drop_below(ranges_.begin()->second.last + 1);
    if (ranges_.empty()) return;
    for (auto next = std::next(ranges_.begin()); next != ranges_.end(); ++next) {
        const auto previous = std::prev(next);
        if (static_cast<const Delivery&>(previous->second) != next->second) continue;
        next->second.first = previous->second.first;
        ranges_.erase(previous);
    }
}

}  // namespace share
