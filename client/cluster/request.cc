#include "client/cluster/request.h"

#include <algorithm>
#include <mutex>

#include "client/cluster/errors.h"
#include "io/transport/connection.h"

namespace client {

using std::chrono::milliseconds;

namespace {

/// After that another broker is asked.
constexpr milliseconds kAnswerPatience{10'000};
constexpr milliseconds kFirstRetry{10}, kSlowestRetry{500};
/// One that has gone, or stops, shows that sooner.
constexpr base::InstantMs kQuickRefusal = 100;
/// The bell rings with each answer, so this is for nothing but safety.
constexpr base::InstantMs kLongestWait = 1000;

}  // namespace

/// Written by a thread of gRPC's, perhaps after all others have lost interest.
class Asking::Reply {
  public:
    void put(base::Result<base::Bytes> answer) {
        const std::scoped_lock lock(mutex_);
        answer_ = std::move(answer);
    }
    std::optional<base::Result<base::Bytes>> answer() const {
        const std::scoped_lock lock(mutex_);
        return answer_;
    }

  private:
    mutable std::mutex mutex_;
    std::optional<base::Result<base::Bytes>> answer_;
};

Asking::Asking(std::shared_ptr<Links> links, std::shared_ptr<Bell> bell, Question question,
               Read read, base::InstantMs until)
    : links_(std::move(links)),
      bell_(std::move(bell)),
      question_(std::move(question)),
      read_(std::move(read)),
      began_(monotonic_ms()),
      until_(until),
      watch_at_(began_ + Liveness::overdue_ms),
      watchdog_(links_, [bell = bell_] { bell->ring(); }),
      pause_(kFirstRetry) {}

Asking::~Asking() {
    if (reply_ == nullptr) return;
    call_->cancel();
    while (true) {
        const auto rings = bell_->rings();
        if (reply_->answer()) return;
        bell_->wait(rings, monotonic_ms() + kLongestWait);
    }
}

void Asking::ask(base::InstantMs now) {
    const auto reply = std::make_shared<Reply>();
    const auto within = std::clamp(milliseconds(until_ - now), milliseconds(0), kAnswerPatience);
    call_ = links_->ask(question_.method, question_.request, within,
                        [reply, bell = bell_](base::Result<base::Bytes> answer) {
                            reply->put(std::move(answer));
                            bell->ring();
                        });
    reply_ = reply;
    asked_at_ = now;
}

/// An overdue request leaves an isolated broker, which would hold it until its timeout.
void Asking::watch(base::InstantMs now) {
    if (now - began_ < Liveness::overdue_ms) return;
    watch_at_ = watchdog_.probe(Liveness::urgent_interval_ms, now);
    watchdog_.refresh();
    if (reply_ != nullptr && now - asked_at_ >= Liveness::overdue_ms &&
        watchdog_.is_isolated(call_->address()))
        call_->cancel();
}

bool Asking::answered(base::InstantMs now) {
    watch(now);
    if (reply_ == nullptr) {
        if (now >= next_at_) ask(now);
        return false;
    }
    const auto answer = reply_->answer();
    if (!answer) return false;
    reply_.reset();
    // The last try may be given less time than that.
    const bool silent =
        absl::IsDeadlineExceeded(answer->status()) || now - asked_at_ > kQuickRefusal;
    if (!answer->ok() && !transport::never_sent(answer->status()) && silent) lingers_ = true;
    const auto why = answer->ok() ? read_(**answer) : error_of(answer->status());
    if (why.code == kafka::ErrorCode::none) return true;
    // That the time is over says less than what it was spent with.
    if (!last_ || !absl::IsDeadlineExceeded(answer->status())) last_ = why;
    ask_again(why, now);
    return false;
}

void Asking::ask_again(const kafka::Error& why, base::InstantMs now) {
    const bool unknown = why.code == kafka::ErrorCode::unknown_topic_or_partition;
    const auto until =
        unknown ? std::min(until_, began_ + question_.new_topic_patience.count()) : until_;
    next_at_ = now + pause_.count();
    pause_ = std::min(pause_ * 2, kSlowestRetry);
    if (!kafka::retriable(why.code) || next_at_ >= until) throw error(question_.task, *last_);
    links_->turn();
}

base::InstantMs Asking::look_at(base::InstantMs now) const {
    return std::min(watch_at_, reply_ == nullptr ? next_at_ : now + kLongestWait);
}

void Asking::wait() {
    while (true) {
        const auto rings = bell_->rings();
        const auto now = monotonic_ms();
        if (answered(now)) return;
        bell_->wait(rings, look_at(now));
    }
}

}  // namespace client
