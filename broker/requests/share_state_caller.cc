#include "broker/requests/share_state_caller.h"

#include <limits>
#include <utility>

#include "common/base/backoff.h"

namespace broker {

namespace {

constexpr base::Backoff share_state_backoff{.initial_ms = 10, .max_ms = 100};
/// Keeps a message well below the limit of gRPC.
constexpr size_t full_share_state_message_bytes = 1 << 20;

share::state::Response share_coordinator_unavailable(const std::string& reason) {
    return {{kafka::ErrorCode::coordinator_not_available,
             "The share coordinator is not available: " + reason}};
}

size_t approximate_size(const share::state::Request& request) {
    const auto* write = std::get_if<share::WriteRequest>(&request);
    return share::state::key_of(request).group.size() +
           (write != nullptr ? write->batches.size() * sizeof(share::StateBatch) : 0);
}

}  // namespace

void ShareStateCaller::submit(share::state::Request request, Reply reply) {
    // Each call holds a copy of the group id, so long ids get fewer calls.
    constexpr size_t max_group_id_bytes = 32 << 20;
    const size_t group_id_bytes = (calls_.size() + 1) * share::state::key_of(request).group.size();
    if (stopped_ || calls_.size() >= max_calls || group_id_bytes > max_group_id_bytes)
        return shard_.post([stopped = stopped_, reply = std::move(reply)]() mutable {
            reply(share_coordinator_unavailable(stopped ? "the broker is stopping"
                                                        : "too many requests in flight"));
        });
    calls_.emplace(++last_call_,
                   PendingCall{.request = std::move(request),
                               .reply = std::move(reply),
                               .deadline = shard_.now() + timeout_ms_,
                               .retry_at = std::numeric_limits<base::InstantMs>::max()});
    if (due_.empty()) shard_.post([this] { flush(); });
    due_.push_back(last_call_);
    if (!timer_) timer_ = shard_.after(check_interval, [this] { check(); });
}

void ShareStateCaller::stop() {
    stopped_ = true;
    timer_.reset();
    for (auto& [id, call] : std::exchange(calls_, {}))
        call.reply(share_coordinator_unavailable("the broker is stopping"));
}

void ShareStateCaller::flush() {
    struct Message {
        std::vector<Attempt> attempts;
        size_t bytes = 0;
    };
    std::map<base::BrokerId, std::vector<Message>> messages;
    for (const CallId id : std::exchange(due_, {})) {
        const auto found = calls_.find(id);
        if (found == calls_.end()) continue;
        auto& call = found->second;
        const Attempt attempt{id, ++call.attempts};
        call.sent_to = cluster_.coordinator_of(share::state::key_of(call.request));
        if (call.sent_to.value < 0) {
            retry(attempt, cluster_.ensure_topic());
            continue;
        }
        auto& to_broker = messages[call.sent_to];
        if (to_broker.empty() || to_broker.back().bytes >= full_share_state_message_bytes ||
            to_broker.back().attempts.size() == rpc::max_share_state_requests)
            to_broker.emplace_back();
        to_broker.back().attempts.push_back(attempt);
        to_broker.back().bytes += approximate_size(call.request);
    }
    for (auto& [broker, to_broker] : messages)
        for (auto& message : to_broker) send(broker, std::move(message.attempts));
}

void ShareStateCaller::send(base::BrokerId broker, std::vector<Attempt> attempts) {
    // A reply to an earlier message may have called stop().
    if (stopped_) return;
    std::vector<const share::state::Request*> requests;
    requests.reserve(attempts.size());
    for (const auto& attempt : attempts) requests.push_back(&calls_.at(attempt.call).request);
    const auto sent = std::make_shared<const std::vector<Attempt>>(std::move(attempts));
    cluster_.send(
        broker, requests,
        [this, sent](std::vector<rpc::ShareStateResult>&& results) {
            for (auto& [index, response] : results)
                if (index < sent->size()) on_response((*sent)[index], std::move(response));
        },
        [this, sent](const std::string& error) {
            for (const auto& attempt : *sent) retry(attempt, error);
        });
}

bool ShareStateCaller::is_final(const share::state::Request& request, kafka::ErrorCode code) const {
    using enum kafka::ErrorCode;
    // The coordinator's metadata may be older than ours.
    if (code == unknown_topic_or_partition)
        return !cluster_.exists(share::state::key_of(request).partition);
    return code == none || code == fenced_leader_epoch || code == fenced_state_epoch ||
           code == invalid_request;
}

void ShareStateCaller::on_response(const Attempt& attempt, share::state::Response response) {
    const auto found = calls_.find(attempt.call);
    if (found == calls_.end()) return;
    const auto& error = response.error;
    if (is_final(found->second.request, error.code)) complete(attempt.call, std::move(response));
    else
        retry(attempt,
              error.message.empty() ? std::string(kafka::name(error.code)) : error.message);
}

void ShareStateCaller::retry(const Attempt& attempt, const std::string& error) {
    const auto found = calls_.find(attempt.call);
    if (found == calls_.end() || found->second.attempts != attempt.number) return;
    auto& call = found->second;
    call.sent_to = {-1};
    call.retry_at = shard_.now() + share_state_backoff.delay_ms(attempt.number - 1);
    call.last_error = error;
}

void ShareStateCaller::check() {
    const auto fired = std::move(timer_);
    const auto now = shard_.now();
    std::vector<CallId> expired;
    for (const auto& [id, call] : calls_) {
        // A hung coordinator never responds, and is replaced long before its connection times out.
        const bool is_due =
            call.sent_to.value < 0
                ? now >= call.retry_at
                : call.sent_to != cluster_.coordinator_of(share::state::key_of(call.request));
        if (now >= call.deadline) expired.push_back(id);
        else if (is_due) due_.push_back(id);
    }
    flush();
    for (const CallId id : expired)
        if (const auto found = calls_.find(id); found != calls_.end())
            complete(id, share_coordinator_unavailable(found->second.last_error));
    if (!calls_.empty() && !timer_) timer_ = shard_.after(check_interval, [this] { check(); });
}

void ShareStateCaller::complete(CallId id, share::state::Response response) {
    calls_.extract(id).mapped().reply(std::move(response));
}

}  // namespace broker
