#include "broker/membership/controller_link.h"

#include <algorithm>
#include <atomic>
#include <vector>

#include "broker/membership/call_outcome.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using kafka::Error;
using kafka::ErrorCode;
using std::chrono::milliseconds;

constexpr milliseconds kControllerRetryBackoff{20};

}  // namespace

/// One request, retried until it gets a response or times out.
class ControllerLink::Attempt : public std::enable_shared_from_this<Attempt> {
  public:
    Attempt(ControllerLink& link, std::shared_ptr<controller::AnyRequest> request,
            milliseconds timeout, std::optional<kafka::Version> version,
            controller::Requester client, io::Shard& on, controller::Service::Done done)
        : link_(link),
          request_(std::move(request)),
          deadline_(io::monotonic_clock() + timeout.count()),
          client_(std::move(client)),
          from_client_(version.has_value()),
          max_version_(version.value_or(request_->api().versions.to)),
          on_(on),
          done_(std::move(done)) {}

    void send() {
        const uint64_t round = ++round_;
        retry_timer_.reset();
        target_ = link_.service_.standing().leader;
        const auto remaining = deadline_ - io::monotonic_clock();
        if (remaining <= 0) return fail(timed_out());
        // A failed controller service no longer learns of new leaders.
        if (const auto& failure = link_.service_.failure(); failure.code != ErrorCode::none)
            return fail(failure);
        if (link_.service_.standing().active) return send_local(round, milliseconds(remaining));
        if (target_ && link_.client_ != nullptr && *target_ != link_.service_.self()) {
            const auto& voters = link_.service_.configuration().voters;
            if (const auto leader = voters.find(*target_); leader != voters.end()) {
                // Use all of the remaining time: if this controller hangs, a leader change ends the
                // wait.
                return send_remote(round, leader->second, milliseconds(remaining));
            }
        }
        if (!link_.lost_majority_.empty() && request_->api().key == kafka::ApiKey::describe_quorum)
            return fail({ErrorCode::request_timed_out, link_.lost_majority_});
        retry_later();
    }
    /// Resends the request to a new leader, since the previous one can no longer decide it.
    void leader_changed(const std::optional<raft::Member>& leader) {
        if (leader && leader != target_) send();
    }
    uint64_t number() const { return number_; }
    void fail(const Error& error) { finish(error, 0); }
    static Error timed_out() {
        return {ErrorCode::request_timed_out, "no active controller has answered in time"};
    }

  private:
    bool is_current(uint64_t round) const { return !finished_ && round == round_; }
    void retry_later() {
        if (round_ == 1) spdlog::debug("a request waits for an active controller");
        retry_timer_ = link_.home_.after(kControllerRetryBackoff,
                                         [self = shared_from_this()] { self->send(); });
    }
    void send_local(uint64_t round, milliseconds timeout) {
        // The next heartbeat must not wait for a slow commit: the controller would fence its own
        // broker.
        if (request_->api().key == kafka::ApiKey::broker_heartbeat)
            retry_timer_ = link_.home_.after(
                timeout, [self = shared_from_this()] { self->fail(timed_out()); });
        link_.service_.submit(
            request_, link_.home_,
            [self = shared_from_this(), round](const Error& error, int64_t index) {
                if (self->is_current(round)) self->on_result(error, index);
            },
            client_, max_version_);
    }
    void send_remote(uint64_t round, const std::string& address, milliseconds timeout) {
        const auto key = request_->api().key;
        const auto known = link_.newest_known_.find(key);
        const auto version = known == link_.newest_known_.end()
                                 ? max_version_
                                 : std::min(max_version_, known->second);
        const controller::rpc::Call call{link_.cluster_id_,          link_.self_,
                                         static_cast<int16_t>(key),  version,
                                         request_->encoded(version), client_};
        if (from_client_ && version < max_version_ && !request_->same_as(call.body, version))
            return fail(too_old());
        link_.client_->call(address, target_->id, call, timeout,
                            [self = shared_from_this(), round,
                             version](base::Result<controller::rpc::CallResult> r) {
                                if (self->is_current(round))
                                    self->on_remote_result(call_outcome(std::move(r)), version);
                            });
    }
    Error too_old() const {
        return {ErrorCode::unsupported_version,
                "node " + std::to_string(target_->id) +
                    ", the active controller, runs an older version of Moldau that does not "
                    "support this request: upgrade it first"};
    }
    void on_remote_result(const CallOutcome& outcome, kafka::Version version) {
        if (outcome) {
            const auto read = request_->read_response(outcome->response, version);
            if (!read.ok()) return fail({ErrorCode::unknown_server_error, base::message(read)});
            return finish({}, outcome->index);
        }
        if (outcome.error().code != ErrorCode::unsupported_version)
            return on_result(outcome.error(), 0);
        // Nothing was decided. The error does not list the supported versions, so try the next
        // lower.
        if (version <= request_->api().versions.from) return fail(too_old());
        const auto older = static_cast<kafka::Version>(version - 1);
        auto& known = link_.newest_known_.try_emplace(request_->api().key, older).first->second;
        known = std::min(known, older);
        send();
    }
    void on_result(const Error& error, int64_t index) {
        // Retry: another node may become the active controller, or this one later.
        if (error.code == ErrorCode::not_controller) return retry_later();
        finish(error, index);
    }
    void finish(const Error& error, int64_t index) {
        const auto alive = shared_from_this();
        finished_ = true;
        retry_timer_.reset();
        link_.attempts_.erase(alive);
        on_.run([done = std::move(done_), error, index]() mutable { done(error, index); });
    }

    static inline std::atomic<uint64_t> next_number_ = 0;

    const uint64_t number_ = next_number_++;
    ControllerLink& link_;
    const std::shared_ptr<controller::AnyRequest> request_;
    const base::InstantMs deadline_;
    const controller::Requester client_;
    const bool from_client_;
    const kafka::Version max_version_;
    io::Shard& on_;
    controller::Service::Done done_;

    std::optional<raft::Member> target_;
    uint64_t round_ = 0;
    bool finished_ = false;
    std::unique_ptr<io::Timer> retry_timer_;
};

ControllerLink::ControllerLink(io::Shard& home, controller::Service& service,
                               controller::rpc::CallSender* client, std::string cluster_id,
                               base::BrokerId self)
    : home_(home),
      service_(service),
      client_(client),
      cluster_id_(std::move(cluster_id)),
      self_(self) {}

ControllerLink::~ControllerLink() = default;

void ControllerLink::ask_any(std::shared_ptr<controller::AnyRequest> request, milliseconds timeout,
                             io::Shard& on, controller::Service::Done done,
                             std::optional<kafka::Version> version, controller::Requester client) {
    auto attempt = std::make_shared<Attempt>(*this, std::move(request), timeout, version,
                                             std::move(client), on, std::move(done));
    home_.run([this, attempt] { begin(attempt); });
}

void ControllerLink::begin(const std::shared_ptr<Attempt>& attempt) {
    if (stopped_) return attempt->fail(Attempt::timed_out());
    attempts_.insert(attempt);
    attempt->send();
}

void ControllerLink::standing_changed(const quorum::Standing& now) {
    controller_id_ = now.leader ? now.leader->id : -1;
    if (now.leader) lost_majority_.clear();
    // An upgrade restarts the controller and so ends its term: forget the negotiated versions.
    if (std::exchange(term_, now.term) != now.term) newest_known_.clear();
    // Requests are resent in the order in which they were made.
    std::vector<std::shared_ptr<Attempt>> pending(attempts_.begin(), attempts_.end());
    std::ranges::sort(pending, {}, &Attempt::number);
    for (const auto& attempt : pending) attempt->leader_changed(now.leader);
}

void ControllerLink::stop() {
    stopped_ = true;
    for (const auto& attempt : std::set(attempts_)) attempt->fail(Attempt::timed_out());
}

}  // namespace broker
