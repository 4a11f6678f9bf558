#include "client/consumer/membership.h"

#include <chrono>
#include <utility>

#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// A broker in a controlled shutdown is omitted by the others too, but ends the call itself.
/// Cancelling the call before that would remove the member from the group.
constexpr base::InstantMs kIsolationGraceMs = 2000;
/// How long a member keeps reading while it reconnects. Its session may expire after that.
constexpr base::InstantMs kResumeTimeoutMs = 5000;

/// Whether no other member can have owned the partitions that this one keeps.
bool is_continuation(const Member& before, const JoinReply& reply) {
    if (reply.member.id != before.id || reply.member.generation < before.generation) return false;
    // In the classic protocol every generation has its own assignment, so none may be missed.
    return reply.incremental || reply.member.generation <= before.generation + 1;
}

}  // namespace

Membership::Membership(std::shared_ptr<Links> links, ReplyStreams& streams,
                       const Watchdog& watchdog, std::string group)
    : links_(std::move(links)), streams_(streams), watchdog_(watchdog), group_(std::move(group)) {}

void Membership::subscribe(std::vector<std::string> topics) {
    leave();
    topics_ = std::move(topics);
}

/// Sends LeaveGroup, because ending the call is not enough during a rebalance: the other members
/// would keep waiting for this one.
void Membership::leave() {
    pause(0);
    if (member_.id.empty()) return;
    try {
        call_and_wait(links_,
                      {.operation = "the end of a membership",
                       .method = method::leave_group,
                       .body = leave_request(group_, member_.id)},
                      read_status_reply, monotonic_after(leave_timeout));
    } catch (const moldau::Error&) {
        // The coordinator removes the member anyway after ten seconds.
    }
    member_ = {};
}

void Membership::pause(base::InstantMs until) {
    streams_.close(stream_);
    drop_assignment();
    join_at_ = until;
}

void Membership::drop_assignment() {
    partitions_.clear();
    assigned_ = false;
    first_generation_.reset();
    resume_by_.reset();
}

/// Rejoins, possibly through another broker, keeping the assignment for kResumeTimeoutMs.
Membership::Event Membership::reconnect(base::InstantMs at, base::InstantMs now) {
    streams_.close(stream_);
    join_at_ = at;
    if (assigned_ && !resume_by_) resume_by_ = now + kResumeTimeoutMs;
    return Event::none;
}

/// Whether its broker is isolated, so that the member's heartbeats don't reach the coordinator.
bool Membership::must_move(base::InstantMs now) {
    if (!watchdog_.is_isolated(address_)) isolated_since_.reset();
    else if (!isolated_since_) isolated_since_ = now;
    return isolated_since_ && now - *isolated_since_ >= kIsolationGraceMs;
}

Membership::Event Membership::poll(base::InstantMs now) {
    if (error_) throw *std::exchange(error_, std::nullopt);
    if (!subscribed()) return Event::none;
    const auto event = receive(now);
    if (event != Event::none || !resume_by_ || now < *resume_by_) return event;
    drop_assignment();
    return Event::lost;
}

Membership::Event Membership::receive(base::InstantMs now) {
    if (stream_ == nullptr) {
        if (now < join_at_) return Event::none;
        if (connecting_since_ == 0) connecting_since_ = now;
        const auto link = links_->link_for(-1);
        address_ = link.address;
        isolated_since_.reset();
        stream_ = streams_.open(link, method::join_group,
                                join_request(group_, topics_, member_, partitions_));
    }
    if (auto message = stream_->take()) {
        auto reply = read_join_reply(message->whole());
        // Later replies supersede an incremental one, and a rejoin needs the latest generation.
        while (reply.ok() && reply->incremental && (message = stream_->take()))
            reply = read_join_reply(message->whole());
        if (reply.ok()) return handle_reply(*reply, now);
        return handle_reply({.error = error_of(reply.status())}, now);
    }
    if (const auto status = stream_->ended()) return handle_failure(*status, now);
    return must_move(now) ? reconnect(now + reopen_backoff.delay_ms(0), now) : Event::none;
}

Membership::Event Membership::handle_reply(const JoinReply& reply, base::InstantMs now) {
    links_->record_result(address_, base::ok());
    if (reply.error.code != kafka::ErrorCode::none) {
        error_ = error("group " + group_, reply.error);
        pause(now + reopen_backoff.delay_ms(failures_++));
        return Event::lost;
    }
    const bool resumed = assigned_ && is_continuation(member_, reply);
    member_ = reply.member;
    failures_ = 0;
    if (reply.revoked && !reply.incremental) {
        pause(now);
        return Event::lost;
    }
    partitions_ = reply.partitions;
    assigned_ = true;
    if (!resumed) first_generation_.reset();
    if (!first_generation_ && (!reply.incremental || !partitions_.empty()))
        first_generation_ = member_.generation;
    resume_by_.reset();
    // The next poll() reports the missing partitions as given up, after the caller dropped them.
    if (reply.revoked) reconnect(now, now);
    return resumed ? Event::resumed : Event::assigned;
}

Membership::Event Membership::handle_failure(const base::Status& status, base::InstantMs now) {
    links_->record_result(address_, status);
    const auto retry_at = now + reopen_backoff.delay_ms(failures_++);
    const auto cause = error_of(status);
    const bool unreachable =
        !links_->has_reached_any() && now - connecting_since_ > first_response_timeout_ms;
    if (kafka::retriable(cause.code) && !unreachable) return reconnect(retry_at, now);
    pause(retry_at);
    error_ = error("group " + group_, cause);
    connecting_since_ = now;
    return Event::lost;
}

}  // namespace client
