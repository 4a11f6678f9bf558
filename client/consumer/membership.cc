#include "client/consumer/membership.h"

#include <chrono>
#include <utility>

#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/consumer/pause.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// If no broker has ever answered by then, the address may be wrong, which should be known.
constexpr base::InstantMs kFirstAnswerPatience = 30'000;
/// Whoever closes a consumer waits for it.
constexpr std::chrono::seconds kLeavePatience{3};
/// A broker that shuts down in order is omitted by the others too, and ends the call by itself. To
/// cancel the call before that would make it leave the group.
constexpr base::InstantMs kIsolationGraceMs = 2000;
/// How long a member reads on while it reconnects. Its session may expire after that.
constexpr base::InstantMs kResumeTimeoutMs = 5000;

}  // namespace

Membership::Membership(std::shared_ptr<Links> links, ReplyStreams& streams,
                       const Watchdog& watchdog, std::string group)
    : links_(std::move(links)), streams_(streams), watchdog_(watchdog), group_(std::move(group)) {}

void Membership::subscribe(std::vector<std::string> topics) {
    leave();
    topics_ = std::move(topics);
}

/// The end of the call says nothing while the partitions are about to be divided again: then the
/// others wait for this member.
void Membership::leave() {
    pause(0);
    if (member_.id.empty()) return;
    try {
        ask(links_,
            {.task = "the end of a membership",
             .method = method::leave_group,
             .request = leave_request(group_, member_.id)},
            read_change, monotonic_after(kLeavePatience));
    } catch (const moldau::Error&) {
        // They notice it by themselves after ten seconds.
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

/// Joins again through another broker, and keeps its assignment for a moment.
Membership::News Membership::reconnect(base::InstantMs at, base::InstantMs now) {
    streams_.close(stream_);
    join_at_ = at;
    if (assigned_ && !resume_by_) resume_by_ = now + kResumeTimeoutMs;
    return News::none;
}

/// Whether its broker is isolated, so that the member's heartbeats don't reach the coordinator.
bool Membership::must_move(base::InstantMs now) {
    if (!watchdog_.is_isolated(address_)) isolated_since_.reset();
    else if (!isolated_since_) isolated_since_ = now;
    return isolated_since_ && now - *isolated_since_ >= kIsolationGraceMs;
}

Membership::News Membership::follow(base::InstantMs now) {
    if (refusal_) throw *std::exchange(refusal_, std::nullopt);
    if (!subscribed()) return News::none;
    const auto news = receive(now);
    if (news != News::none || !resume_by_ || now < *resume_by_) return news;
    drop_assignment();
    return News::lost;
}

Membership::News Membership::receive(base::InstantMs now) {
    if (stream_ == nullptr) {
        if (now < join_at_) return News::none;
        if (since_ == 0) since_ = now;
        const auto link = links_->to(-1);
        address_ = link.address;
        isolated_since_.reset();
        stream_ = streams_.open(link, method::join_group, join_request(group_, topics_, member_));
    }
    if (const auto message = stream_->take()) {
        const auto reply = read_join_reply(message->whole());
        if (reply.ok()) return take(*reply, now);
        return take({.error = error_of(reply.status())}, now);
    }
    if (const auto how = stream_->ended()) return failed(*how, now);
    return must_move(now) ? reconnect(now + length_of_pause(0), now) : News::none;
}

Membership::News Membership::take(const JoinReply& reply, base::InstantMs now) {
    links_->ended(address_, base::ok());
    if (reply.error.code != kafka::ErrorCode::none) {
        refusal_ = error("group " + group_, reply.error);
        pause(now + length_of_pause(failures_++));
        return News::lost;
    }
    // Every generation has its own assignment, and this member has missed none.
    const bool resumed = resume_by_ && reply.member.id == member_.id &&
                         reply.member.generation >= member_.generation &&
                         reply.member.generation <= member_.generation + 1;
    member_ = reply.member;
    failures_ = 0;
    if (reply.revoked) {
        pause(now);
        return News::lost;
    }
    partitions_ = reply.partitions;
    assigned_ = true;
    resume_by_.reset();
    return resumed ? News::resumed : News::assigned;
}

Membership::News Membership::failed(const base::Status& how, base::InstantMs now) {
    links_->ended(address_, how);
    const auto retry_at = now + length_of_pause(failures_++);
    const auto why = error_of(how);
    const bool unreachable = !links_->reached() && now - since_ > kFirstAnswerPatience;
    if (kafka::retriable(why.code) && !unreachable) return reconnect(retry_at, now);
    pause(retry_at);
    refusal_ = error("group " + group_, why);
    since_ = now;
    return News::lost;
}

}  // namespace client
