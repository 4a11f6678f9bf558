#include "client/consumer/membership.h"

#include <chrono>
#include <utility>

#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// If no broker has responded by then, report an error: the address may be wrong.
constexpr base::InstantMs kFirstResponseTimeoutMs = 30'000;
/// Short, because closing a consumer blocks on it.
constexpr std::chrono::seconds kLeaveTimeout{3};
/// A broker in a controlled shutdown is omitted by the others too, but ends the call itself.
/// Cancelling the call before that would remove the member from the group.
constexpr base::InstantMs kIsolationGraceMs = 2000;
/// How long a member keeps reading while it reconnects. Its session may expire after that.
constexpr base::InstantMs kResumeTimeoutMs = 5000;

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
                      read_status_reply, monotonic_after(kLeaveTimeout));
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
    resume_by_.reset();
}

/// Rejoins through another broker, keeping the assignment for kResumeTimeoutMs.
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
        stream_ = streams_.open(link, method::join_group, join_request(group_, topics_, member_));
    }
    if (const auto message = stream_->take()) {
        const auto reply = read_join_reply(message->whole());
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
    // Every generation has its own assignment: resume only if this member has missed none.
    const bool resumed = resume_by_ && reply.member.id == member_.id &&
                         reply.member.generation >= member_.generation &&
                         reply.member.generation <= member_.generation + 1;
    member_ = reply.member;
    failures_ = 0;
    if (reply.revoked) {
        pause(now);
        return Event::lost;
    }
    partitions_ = reply.partitions;
    assigned_ = true;
    resume_by_.reset();
    return resumed ? Event::resumed : Event::assigned;
}

Membership::Event Membership::handle_failure(const base::Status& status, base::InstantMs now) {
    links_->record_result(address_, status);
    const auto retry_at = now + reopen_backoff.delay_ms(failures_++);
    const auto cause = error_of(status);
    const bool unreachable =
        !links_->has_reached_any() && now - connecting_since_ > kFirstResponseTimeoutMs;
    if (kafka::retriable(cause.code) && !unreachable) return reconnect(retry_at, now);
    pause(retry_at);
    error_ = error("group " + group_, cause);
    connecting_since_ = now;
    return Event::lost;
}

}  // namespace client
