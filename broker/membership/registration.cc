#include "broker/membership/registration.h"

#include <algorithm>

#include "spdlog/spdlog.h"

namespace broker {

namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;

/// Between heartbeats whose answer something waits for.
constexpr milliseconds kSoon{20};
/// While it withdraws; longer than another controller takes to become active.
constexpr int kMostUnanswered = 4;
/// A process of the same id that was killed is not taken for dead before its session ends.
constexpr base::InstantMs kOutlivesOther = 15'000;

/// Of the request as a whole: another controller, or this one later, would say no less. All else
/// passes, like a log that has failed where another controller takes over.
bool is_final(ErrorCode code) {
    return code == ErrorCode::invalid_request || code == ErrorCode::unsupported_version ||
           code == ErrorCode::inconsistent_cluster_id;
}

std::string rejection_text(ErrorCode code) {
    if (code != ErrorCode::log_dir_not_found) return std::string(kafka::name(code));
    return "this node was not restored with its cluster, and no other has some of its partitions\n"
           "Empty its directories, and run 'moldau restore node' here.";
}

}  // namespace

Registration::Registration(io::Shard& home, ControllerLink& link, milliseconds heartbeat)
    : home_(home), link_(link), heartbeat_(heartbeat) {}

void Registration::start(const metadata::Broker& broker, const std::string& cluster_id,
                         int64_t previous_epoch,
                         base::Function<void(kafka::Outcome<int64_t>)> done) {
    request_.broker_id = broker.id.value;
    request_.cluster_id = cluster_id;
    request_.incarnation_id = broker.incarnation;
    for (const auto& e : broker.endpoints)
        request_.listeners.push_back({e.listener, e.host, e.port});
    for (const auto& [name, range] : broker.features)
        request_.features.push_back({name, range.least, range.most});
    request_.rack = broker.rack;
    request_.log_dirs = broker.log_dirs;
    request_.previous_broker_epoch = previous_epoch;
    on_registered_ = std::move(done);
    give_up_at_ = io::monotonic_clock() + kOutlivesOther;
    register_now();
}

void Registration::register_now() {
    if (stopped_) return;
    asking_ = true;
    link_.ask(request_, milliseconds(60'000), home_,
              [this](const auto& outcome) { registered(outcome); });
}

void Registration::registered(
    const kafka::Outcome<controller::Service::Answered<kafka::BrokerRegistrationResponse>>& out) {
    asking_ = false;
    if (stopped_) return;
    const auto code = out ? out->response.error_code : out.error().code;
    if (code == ErrorCode::none) {
        epoch_ = out->response.broker_epoch;
        refusal_.clear();
        spdlog::info("{} registered with controller {}", label(), link_.controller_id());
        if (told_epoch_) told_epoch_(epoch_);
        if (on_registered_) std::exchange(on_registered_, nullptr)(epoch_);
        return beat();
    }
    if (withdraws_) return withdrawn();  // it is out of the cluster as it is
    const bool another = code == ErrorCode::duplicate_broker_registration;
    const bool passes =
        out ? another && io::monotonic_clock() < give_up_at_ : !is_final(out.error().code);
    const std::string why = out ? rejection_text(code) : out.error().message;
    if (passes || !on_registered_)
        return retry_registration(
            another ? "the session of an earlier process with this id has not ended yet" : why);
    std::exchange(on_registered_, nullptr)(kafka::Error{
        code, another ? "another process serves as broker " + std::to_string(request_.broker_id) +
                            " in this cluster: each needs a node.id of its own"
                      : why});
}

void Registration::retry_registration(const std::string& why) {
    if (std::exchange(refusal_, why) != why)
        spdlog::warn("{} registration failed, retrying: {}", label(), why);
    timer_ = home_.after(milliseconds(100), [this] { register_now(); });
}

std::string Registration::label() const {
    return epoch_ < 0 ? fmt::format("[broker {}]", request_.broker_id)
                      : fmt::format("[broker {} epoch {}]", request_.broker_id, epoch_);
}

void Registration::caught_up_to(int64_t metadata_index, bool awaited) {
    if (session_.caught_up_to(metadata_index)) check_session();
    if ((on_served_ || awaited) && epoch_ >= 0) beat();
}

void Registration::serve(base::Function<void(int64_t)> done) {
    serves_ = true;
    on_served_ = std::move(done);
    if (epoch_ >= 0) beat();
}

void Registration::withdraw(milliseconds patience, base::Function<void()> done) {
    if (epoch_ < 0 || stopped_) {
        stop();
        return done();
    }
    on_withdrawn_ = std::move(done);
    withdraws_ = true;
    give_up_at_ = io::monotonic_clock() + patience.count();
    timer_ = home_.after(patience, [this] { give_up("timed out"); });
    beat();
}

void Registration::stop() {
    stopped_ = true;
    timer_.reset();
    session_timer_.reset();
}

void Registration::withdrawn() {
    stop();
    if (on_withdrawn_) std::exchange(on_withdrawn_, nullptr)();
}

void Registration::give_up(const std::string& why) {
    spdlog::warn("{} controlled shutdown: not confirmed by the controller, stopping anyway: {}",
                 label(), why);
    withdrawn();
}

void Registration::beat_after(milliseconds pause) {
    if (withdraws_) {
        const milliseconds left(std::max<base::InstantMs>(give_up_at_ - io::monotonic_clock(), 0));
        pause = std::min(pause, left);
    }
    timer_ = home_.after(pause, [this] { beat(); });
}

void Registration::beat() {
    if (stopped_) return;
    if (withdraws_ && io::monotonic_clock() >= give_up_at_) return give_up("timed out");
    if (asking_) {
        again_ = true;
        return;
    }
    asking_ = true;
    again_ = false;
    kafka::BrokerHeartbeatRequest request;
    request.broker_id = request_.broker_id;
    request.broker_epoch = epoch_;
    request.current_metadata_offset = session_.known();
    const auto health = health_ ? health_->check(peer_sync_ms_) : Health::Verdict{};
    fit_at_last_ = health.fit;
    request.sync_ms =
        static_cast<int32_t>(std::min<int64_t>(health.sync_ms.value_or(-1), INT32_MAX));
    request.symptoms = health.symptoms;
    request.want_fence = !serves_ || !fit_at_last_;
    request.want_shut_down = withdraws_;
    sent_at_ = io::monotonic_clock();
    sent_to_self_ = asks_itself();
    // One that is lost in silence must not hold up the next.
    if (!withdraws_) timer_.reset();
    link_.ask(request, std::max(heartbeat_, milliseconds(500)), home_,
              [this](const auto& outcome) { beaten(outcome); });
}

void Registration::renew_session(int64_t index, const kafka::BrokerHeartbeatResponse& response) {
    check_session();  // its timer may still be due
    const auto now = io::monotonic_clock();
    session_.answered({.sent = sent_at_,
                       .index = index,
                       .by_itself = sent_to_self_ || asks_itself(),
                       .taken_out = serves_ && !on_served_ && !withdraws_ && response.is_fenced,
                       .deposed_at = response.demotion.metadata_index},
                      now);
    check_session();
    const milliseconds left(std::max<base::InstantMs>(session_.heard_until() - now, 0));
    session_timer_ = home_.after(left, [this] { check_session(); });
}

void Registration::end_session(base::InstantMs since) {
    if (stopped_) return;
    session_.revoke(since, io::monotonic_clock());
    check_session();
    if (epoch_ >= 0) beat_after(kSoon);
}

void Registration::log_fencing(bool is_fenced) const {
    if (withdraws_) return;  // so ends a controlled shutdown
    if (!is_fenced) return spdlog::info("{} unfenced by the controller", label());
    const auto silence = session_.silence(io::monotonic_clock());
    spdlog::warn("{} fenced by the controller: {}", label(),
                 !fit_at_last_ ? "requested by this broker"
                 : silence >= session_.length()
                     ? fmt::format("no heartbeat response for {} ms", silence)
                     : "the log of the active controller has the cause");
}

void Registration::check_session() {
    const auto now = io::monotonic_clock();
    const bool in_session = session_.look(now);
    if (told_session_end_) told_session_end_(session_.end());
    if (!told_session_ || std::exchange(in_session_, in_session) == in_session) return;
    if (in_session) spdlog::info("{} session restored", label());
    else if (now >= session_.heard_until())  // otherwise it was fenced, which is logged
        spdlog::warn(
            "{} session lost: no heartbeat response for {} ms; the controller may elect other "
            "leaders",
            label(), now - session_.heard_of());
    told_session_(in_session);
}

void Registration::register_again(ErrorCode why) {
    if (withdraws_) return withdrawn();
    spdlog::warn(
        "{} registering again: {}", label(),
        why == ErrorCode::stale_broker_epoch ? "stale broker epoch" : "not registered any more");
    request_.previous_broker_epoch = epoch_;
    register_now();
}

void Registration::beaten(
    const kafka::Outcome<controller::Service::Answered<kafka::BrokerHeartbeatResponse>>& out) {
    asking_ = false;
    if (stopped_) return;
    unanswered_ = out ? 0 : unanswered_ + 1;
    peer_sync_ms_.reset();
    if (out && out->response.peer_sync_ms >= 0) peer_sync_ms_ = out->response.peer_sync_ms;
    if (out) renew_session(out->index, out->response);
    if (out && health_) health_->set_demotion(out->response.demotion);
    // The controllers may be stopping too.
    if (withdraws_ && unanswered_ >= kMostUnanswered)
        return give_up(fmt::format("no response to {} heartbeats", unanswered_));
    if (!out) {
        spdlog::debug("{} heartbeat failed: {}", label(), out.error().message);
        return beat_after(kSoon);
    }
    const auto& response = out->response;
    if (response.error_code == ErrorCode::stale_broker_epoch ||
        response.error_code == ErrorCode::broker_id_not_registered)
        return register_again(response.error_code);
    if (response.should_shut_down && withdraws_) {
        spdlog::info("{} controlled shutdown: all leaderships moved", label());
        return withdrawn();
    }
    if (!response.is_fenced && serves_ && on_served_)
        std::exchange(on_served_, nullptr)(out->index);
    const bool waited_for = on_served_ || withdraws_ || again_;
    // Its own answers count for less: see Session::Answer.
    const bool hurries = told_session_ && asks_itself();
    const auto pause =
        hurries ? std::min(heartbeat_, milliseconds(session_.length() / 6)) : heartbeat_;
    beat_after(waited_for ? kSoon : pause);
}

}  // namespace broker
