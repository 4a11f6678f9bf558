#include "replication/streams/leader_link.h"

#include <algorithm>
#include <utility>

#include "replication/streams/call_options.h"
#include "spdlog/spdlog.h"

namespace replication::streams {

namespace {

// Keeps a message far below the leader's size limit.
constexpr size_t kMaxPartitionsPerMessage = 4096;

/// Whether the leader refused the stream, so that retrying soon would not help.
bool rejected(const base::Status& status) {
    switch (status.code()) {
        case absl::StatusCode::kInvalidArgument:
        case absl::StatusCode::kFailedPrecondition:
        case absl::StatusCode::kPermissionDenied:
        case absl::StatusCode::kResourceExhausted:
        case absl::StatusCode::kUnimplemented:
            return true;
        default:
            return false;
    }
}

transport::ReconnectingStream::Options stream_options(const Options& options, LeaderLink::To to) {
    return {.call = call_options(options, kMostLeaderBytes),
            .security = options.security,
            .shard = to.shard,
            .backoff = {options.backoff_least.count(), options.backoff_most.count()},
            .jitter_seed = static_cast<unsigned>(options.self.value * 31 + to.leader.value)};
}

}  // namespace

LeaderLink::LeaderLink(io::Shard& home, const Options& options, To to, Events events)
    : home_(home),
      options_(options),
      to_(to),
      events_(std::move(events)),
      stream_(home, *this, stream_options(options, to)) {}

void LeaderLink::attach(const base::TopicPartition& id, const replica::Attach& attach,
                        bool after_loss) {
    // A replica that starts to follow a new epoch knows that the leader is up: skip the backoff.
    const bool new_epoch = !after_loss && outbox_.asks_in(id) != attach.epoch;
    attached_.erase(id);
    outbox_.put(id, attach);
    if (stream_.is_open()) stream_.schedule_write();
    else if (stream_.has_call()) leader_seen_ = leader_seen_ || new_epoch;
    else if (!stream_.has_timer() || new_epoch) dial();
}

void LeaderLink::acknowledge(const base::TopicPartition& id,
                             const replica::Acknowledgement& acknowledgement) {
    if (!stream_.is_open() || !attached_.contains(id)) return;
    outbox_.put(id, acknowledgement);
    stream_.schedule_write();
}

void LeaderLink::leave(const base::TopicPartition& id) {
    const auto found = attached_.find(id);
    if (found == attached_.end()) return outbox_.drop(id);
    // It stays in `attached_` until this is written, so that it is never sent on another stream.
    auto last = found->second;
    ++last.session;
    last.leaves = true;
    outbox_.put(id, last);
    stream_.schedule_write();
}

void LeaderLink::drop(const base::TopicPartition& id) {
    attached_.erase(id);
    outbox_.drop(id);
}

std::optional<uint32_t> LeaderLink::leader_shard_count() const {
    if (!stream_.is_open()) return std::nullopt;
    return leader_shard_count_;
}

void LeaderLink::begin_relay(size_t bytes) {
    relayed_bytes_ += bytes;
    if (relayed_bytes_ > options_.max_relayed_bytes) stream_.set_paused(true);
}

void LeaderLink::end_relay(size_t bytes) {
    relayed_bytes_ -= bytes;
    if (relayed_bytes_ <= options_.max_relayed_bytes) stream_.set_paused(false);
}

void LeaderLink::set_address(const std::string& address) {
    if (std::exchange(address_, address) == address) return;
    stream_.reset_backoff();
    restart();
}

void LeaderLink::set_cut(bool cut) {
    if (std::exchange(cut_, cut) == cut) return;
    stream_.reset_backoff();
    if (!cut || !stream_.is_open()) return restart();
    stream_.set_timer(options_.keepalive_time + options_.keepalive_timeout, [this] { restart(); });
}

/// Ends the current call or backoff, so that the next attempt follows.
void LeaderLink::restart() {
    if (stream_.has_call()) return stream_.cancel(cut_off());
    stream_.cancel_timer();
    dial();
}

void LeaderLink::dial() {
    if (cut_ || address_.empty() || outbox_.empty()) return;
    leader_seen_ = false;
    const Hello hello{.cluster_id = options_.cluster_id,
                      .from = options_.self,
                      .shard = static_cast<uint32_t>(home_.index()),
                      .wanted = to_.shard};
    stream_.connect(address_, encode(hello));
}

void LeaderLink::write() {
    while (!cut_ && !outbox_.empty() && stream_.writable()) {
        const auto message = outbox_.take(kMaxPartitionsPerMessage);
        for (const auto& [id, attach] : message.attaches) {
            if (attach.leaves) attached_.erase(id);
            else attached_.insert_or_assign(id, attach);
        }
        stream_.write(encode(message));
    }
}

void LeaderLink::on_message(base::View bytes) {
    if (cut_) return;
    const auto message = decode_leader(bytes);
    if (!message.ok()) return stream_.cancel(message.status());
    if (message->welcome) on_welcome(*message->welcome);
    if (!message->unsupported.empty() && !std::exchange(logged_unsupported_, true))
        spdlog::warn(
            "broker {} sends {}: upgrade this broker to the version of Moldau that runs there",
            to_.leader.value, message->unsupported);
    if (stream_.is_open()) events_.on_message(*message);
}

void LeaderLink::on_welcome(const Welcome& welcome) {
    if (stream_.is_open()) return;
    stream_.set_open();
    logged_unsupported_ = false;
    leader_shard_count_ = welcome.shards;
    last_error_.clear();
    events_.on_welcome(welcome);
    write();
}

void LeaderLink::on_closed(const base::Status& status) {
    using Retry = transport::ReconnectingStream::Retry;
    const bool too_early = leader_seen_ && !stream_.is_open();
    const auto retry = too_early          ? Retry::immediately
                       : rejected(status) ? Retry::slowly
                                          : Retry::backoff;
    if (!status.ok() && std::exchange(last_error_, base::message(status)) != base::message(status))
        events_.on_error(last_error_);
    stream_.reconnect_after(stream_.next_delay(retry));
    std::vector<base::TopicPartition> lost;
    lost.reserve(attached_.size());
    for (const auto& [id, attach] : attached_) lost.push_back(id);
    std::ranges::sort(lost);
    attached_.clear();
    // Their unsent acknowledgements would open the next stream, on which they mean nothing.
    for (const auto& id : lost) outbox_.drop(id);
    events_.on_lost(lost);
}

}  // namespace replication::streams
