#include "controller/quorum/outbound.h"

#include <utility>

#include "common/io/transport/direct/status_message.h"
#include "common/io/transport/handshakes.h"
#include "controller/quorum/wire.h"
#include "proto/raft.pb.h"

namespace quorum {

namespace {

namespace v1 = moldau::raft::v1;

constexpr char kExchangeMethod[] = "/moldau.raft.v1.Raft/Exchange";
// Small messages are batched; a larger batch gains nothing.
constexpr size_t kBatchBytes = 1 << 20;
constexpr size_t kMaxWelcomeBytes = 64 << 10;

Trouble trouble_of(const base::Status& status, bool was_open, bool timed_out) {
    if (timed_out) return Trouble::silent;
    if (transport::is_handshake_failure(status)) return Trouble::distrusted;
    if (transport::is_connection_refused(status)) return Trouble::refused;
    if (absl::IsUnavailable(status)) return was_open ? Trouble::lost : Trouble::unreachable;
    const bool broken = status.ok() || status.code() == absl::StatusCode::kCancelled ||
                        status.code() == absl::StatusCode::kUnknown ||
                        status.code() == absl::StatusCode::kInternal;
    return broken ? Trouble::lost : Trouble::rejected;
}

transport::ReconnectingStream::Options stream_options(const PeerOptions& options,
                                                      const raft::Member& to) {
    return {.call = {.method = kExchangeMethod,
                     .hello_key = kHelloKey,
                     .max_message_bytes = kMaxWelcomeBytes,
                     .handshake_timeout = options.handshake_timeout,
                     .keepalive_time = options.keepalive_time,
                     .keepalive_timeout = options.keepalive_timeout},
            .security = options.security,
            .backoff = {options.backoff_least.count(), options.backoff_most.count()},
            .jitter_seed = static_cast<unsigned>(options.self.incarnation.lo ^ to.incarnation.lo)};
}

}  // namespace

Outbound::Outbound(io::Shard& home, const PeerOptions& options, PeerEvents& events, raft::Member to,
                   std::string address, bool cut)
    : options_(options),
      events_(events),
      to_(to),
      address_(std::move(address)),
      queue_(options.most_queued_bytes),
      cut_(cut),
      stream_(home, *this, stream_options(options, to)) {
    dial();
}

void Outbound::dial() {
    woken_ = false;
    if (cut_) return fail_after(options_.handshake_timeout, Trouble::silent);
    const Hello hello{.link = {options_.cluster, options_.self, to_},
                      .address = options_.address,
                      .controller = options_.controller};
    stream_.connect(address_, encode(hello));
}

void Outbound::wake() {
    if (cut_) return;
    // Just after a cut heals, the stream is open without a call until its loss has been reported.
    if (stream_.has_call() || stream_.is_open()) woken_ = true;
    else dial();
}

void Outbound::set_cut(bool cut) {
    if (std::exchange(cut_, cut) == cut) return;
    if (cut) stream_.abandon();
    else stream_.reset_backoff();
    if (!stream_.is_open()) return dial();
    const auto keepalive = options_.keepalive_time + options_.keepalive_timeout;
    fail_after(cut ? keepalive : std::chrono::milliseconds(0), Trouble::lost);
}

void Outbound::fail_after(std::chrono::milliseconds delay, Trouble trouble) {
    stream_.set_timer(delay, [this, trouble] { fail(trouble, base::unavailable("cut off")); });
}

void Outbound::send(raft::Message m) {
    if (!stream_.has_call()) {
        ++dropped_;
        return;
    }
    queue_.push(std::move(m));
    write();
}

void Outbound::write() {
    while (!queue_.empty() && stream_.writable()) {
        v1::Batch batch;
        for (auto& m : queue_.take(kBatchBytes)) add(batch, std::move(m));
        stream_.write(batch.SerializeAsString());
    }
}

/// The peer sends one Welcome. Any later one is ignored.
void Outbound::on_message(base::View message) {
    if (stream_.is_open()) return;
    if (!v1::Welcome().ParseFromArray(message.data(), static_cast<int>(message.size())))
        return stream_.cancel(base::internal("a welcome that can't be read"));
    stream_.set_open();
    write();
    events_.on_connected(to_);
}

std::chrono::milliseconds Outbound::next_delay(Trouble trouble) {
    using Retry = transport::ReconnectingStream::Retry;
    if (trouble == Trouble::rejected || trouble == Trouble::distrusted)
        return woken_ ? std::chrono::milliseconds(0) : options_.backoff_most;
    return stream_.next_delay(woken_ ? Retry::immediately : Retry::backoff);
}

void Outbound::on_closed(const base::Status& status) {
    // Two nodes that claim to be the same member would otherwise replace each other in a busy loop.
    if (stream_.is_open() && absl::IsAborted(status)) woken_ = false;
    const Trouble trouble = trouble_of(status, stream_.is_open(), stream_.timed_out());
    // A dying process may accept one more connection. Failover waits for the refusal of the next.
    if (std::exchange(was_open_, stream_.is_open()) && trouble == Trouble::unreachable)
        woken_ = true;
    fail(trouble, status);
}

void Outbound::fail(Trouble trouble, const base::Status& status) {
    stream_.reconnect_after(next_delay(trouble));
    queue_.clear();
    events_.on_unreachable(to_, trouble, status);
}

Peers::State Outbound::state() const {
    return {to_, address_, stream_.is_open(), queue_.bytes(), dropped_ + queue_.dropped()};
}

}  // namespace quorum
