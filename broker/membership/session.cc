#include "broker/membership/session.h"

#include <algorithm>

namespace broker {

void Session::answered(const Answer& answer, base::InstantMs now) {
    if (answer.sent <= revoked_at_) return;
    // What others were given while there was no session is known only from there on. Later
    // answers don't raise that index, or a broker that is always a little behind would never have
    // a session again.
    const bool has_lapsed = taken_out_ || (end_ > 0 && now >= end_);
    if (has_lapsed) awaited_ = answer.index;
    awaited_ = std::max(awaited_, answer.deposed_at);
    taken_out_ = answer.taken_out;
    if (heard_of_ > 0 && now - heard_of_ >= silence(now)) {
        silence_ = now - heard_of_;
        silent_until_ = now;
    }
    heard_of_ = answer.sent;
    end_ = answer.sent + (answer.by_itself ? length_ / 2 : length_);
}

void Session::revoke(base::InstantMs since, base::InstantMs now) {
    end_ = std::min(end_, since);
    revoked_at_ = now;
}

bool Session::caught_up_to(int64_t index) {
    const bool behind = known_ < awaited_;
    known_ = std::max(known_, index);
    return behind && known_ >= awaited_;
}

base::InstantMs Session::silence(base::InstantMs now) const {
    if (heard_of_ == 0) return 0;
    const bool lately = now - silent_until_ < length_;
    return std::max(now - heard_of_, lately ? silence_ : 0);
}

bool Session::look(base::InstantMs now) {
    if (end_ > 0) there_ = now < end_ && certain();
    return there_;
}

}  // namespace broker
