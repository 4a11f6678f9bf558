#include "services/link/lag.h"

#include <algorithm>
#include <iterator>

namespace links {

void Lag::observe(base::Offset source_end, base::InstantMs now) {
    if (!known()) {
        first_end_ = source_end;
        first_seen_at_ = seen_at_ = now;
    }
    if (source_end > source_end_) {
        // A waiting fetch returns as soon as there is a record. After silence it may be any age.
        marks_.push_back({source_end, now - seen_at_ > silence_ms ? seen_at_ : now});
        if (marks_.size() > max_marks) merge_closest_marks();
        source_end_ = source_end;
        moved_at_ = now;
    }
    seen_at_ = now;
}

/// The merged mark keeps the earlier time, so the lag is never underestimated.
void Lag::merge_closest_marks() {
    const auto span = [](auto mark) { return std::next(mark, 2)->since - mark->since; };
    auto closest = std::next(marks_.begin());
    for (auto mark = closest; std::next(mark, 2) != marks_.end(); ++mark)
        if (span(mark) < span(closest)) closest = mark;
    closest->end = std::next(closest)->end;
    marks_.erase(std::next(closest));
}

void Lag::set_record_age(int64_t age_ms, base::InstantMs now) {
    if (!marks_.empty() && marks_.front().end == first_end_)
        marks_.front().since = std::min(first_seen_at_, now - age_ms);
}

void Lag::commit(base::Offset committed) {
    marks_.erase(marks_.begin(), std::ranges::upper_bound(marks_, committed, {}, &Mark::end));
}

int64_t Lag::lag_ms(base::InstantMs now) const {
    if (!known()) return -1;
    if (!marks_.empty()) return now - marks_.front().since;
    return now - seen_at_ > silence_ms ? now - seen_at_ : 0;
}

}  // namespace links
