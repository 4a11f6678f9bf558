#include "common/io/transport/reconnecting_stream.h"

#include <utility>

#include "common/io/transport/dns.h"

namespace transport {

ReconnectingStream::ReconnectingStream(io::Shard& home, Owner& owner, Options options)
    : home_(home), owner_(owner), options_(std::move(options)), random_(options_.jitter_seed) {}

void ReconnectingStream::connect(const std::string& address, std::string hello) {
    log_dns_warning(address);
    timed_out_ = false;
    set_timer(options_.call.handshake_timeout, [this] {
        timed_out_ = true;
        cancel(base::unavailable("no response"));
    });
    DirectCall::Events& events = *this;
    call_.emplace(home_, events, options_.call,
                  DirectCall::Target{address, options_.security, options_.shard}, std::move(hello));
}

void ReconnectingStream::on_closed(const base::Status& status) {
    call_.reset();
    owner_.on_closed(status);
}

void ReconnectingStream::set_open() {
    cancel_timer();
    open_ = true;
    opened_at_ = home_.now();
}

void ReconnectingStream::schedule_write() {
    if (std::exchange(is_write_scheduled_, true)) return;
    home_.post(lifetime_.guard([this] {
        is_write_scheduled_ = false;
        owner_.write();
    }));
}

std::chrono::milliseconds ReconnectingStream::next_delay(Retry retry) {
    // A stream that ends as soon as it opens counts as a failed attempt. Any other break may mean
    // that the peer died, and failover waits for the refused connection that proves it.
    if (open_ && home_.now() - opened_at_ >= options_.backoff.initial_ms) reset_backoff();
    const int earlier = failures_++;
    if (retry == Retry::immediately || (retry == Retry::backoff && earlier == 0))
        return std::chrono::milliseconds(0);
    const int64_t delay_ms =
        retry == Retry::slowly ? options_.backoff.max_ms : options_.backoff.delay_ms(earlier - 1);
    std::uniform_int_distribution<int64_t> jitter(delay_ms / 2, delay_ms);
    return std::chrono::milliseconds(jitter(random_));
}

void ReconnectingStream::reconnect_after(std::chrono::milliseconds delay) {
    open_ = false;
    set_timer(delay, [this] {
        cancel_timer();
        owner_.dial();
    });
}

void ReconnectingStream::set_timer(std::chrono::milliseconds delay, base::Function<void()> work) {
    timer_ = home_.after(delay, std::move(work));
}

}  // namespace transport
