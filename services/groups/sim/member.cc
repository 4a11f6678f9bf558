#include "services/groups/sim/member.h"

#include "common/base/contains.h"

namespace groups::sim {

using kafka::ErrorCode;

void Member::start() {
    if (!std::exchange(keeps_id_, false)) {
        had_pattern_ = false;
        member_id_.clear();
        if (traits_.version > 0)
            member_id_ = "m" + std::to_string(traits_.index) + "." + std::to_string(++processes_);
    }
    join(0);
}

void Member::crash() {
    world_.trace("member %s stops", member_id_.c_str());
    ++membership_;
    up_ = revoking_ = hung_ = in_flight_ = false;
    assigned_.clear();
    owned_.clear();
}

void Member::leave() {
    crash();
    keeps_id_ = world_.chance(40);
    if (member_id_.empty()) return;
    const bool returns = traits_.instance_id && world_.chance(80);
    network_.send(kafka::ConsumerGroupHeartbeatRequest{.group_id = traits_.group,
                                                       .member_id = member_id_,
                                                       .member_epoch = returns ? -2 : -1,
                                                       .instance_id = traits_.instance_id},
                  traits_.version, 1'000, [](const Answer::Body*) {});
}

void Member::subscribe(const Subscription& subscription) {
    subscription_ = subscription;
    if (traits_.version == 0) subscription_.prefix.clear();
    send_subscription_ = true;
}

bool Member::subscribes_to(const std::string& topic) const {
    return base::contains(subscription_.topics, topic) ||
           (!subscription_.prefix.empty() && topic.starts_with(subscription_.prefix));
}

void Member::join(int64_t delay_ms) {
    ++membership_;
    up_ = true;
    revoking_ = hung_ = in_flight_ = false;
    epoch_ = 0;
    assigned_.clear();
    owned_.clear();
    heartbeat_in(delay_ms);
}

void Member::heartbeat_in(int64_t ms) {
    world_.after(ms, [this, membership = membership_, timer = ++timer_] {
        if (membership == membership_ && timer == timer_) heartbeat();
    });
}

void Member::heartbeat() {
    if (paused_until_ > world_.now()) return heartbeat_in(paused_until_ - world_.now());
    in_flight_ = true;
    network_.send(next_request(), traits_.version, 3'000,
                  [this, membership = membership_](const Answer::Body* body) {
                      if (membership != membership_) return;
                      in_flight_ = false;
                      if (body == nullptr) return on_error(ErrorCode::request_timed_out);
                      on_response(std::get<kafka::ConsumerGroupHeartbeatResponse>(*body));
                  });
}

kafka::ConsumerGroupHeartbeatRequest Member::next_request() {
    kafka::ConsumerGroupHeartbeatRequest request{.group_id = traits_.group,
                                                 .member_id = member_id_,
                                                 .member_epoch = epoch_,
                                                 .instance_id = traits_.instance_id};
    const bool all = std::exchange(send_all_, false) || epoch_ == 0;
    if (all) {
        request.rebalance_timeout_ms = traits_.rebalance_timeout_ms;
        request.server_assignor = traits_.assignor;
    }
    if (std::exchange(send_subscription_, false) || all) {
        request.subscribed_topic_names = subscription_.topics;
        if (!subscription_.prefix.empty()) {
            request.subscribed_topic_regex = subscription_.prefix + ".*";
            had_pattern_ = true;
        } else if (had_pattern_) {
            request.subscribed_topic_regex = "";
        }
    }
    if (std::exchange(send_owned_, false) || all || traits_.always_reports_owned)
        request.topic_partitions = by_topic<kafka::TopicIdPartitions>(owned_);
    return request;
}

void Member::on_response(const kafka::ConsumerGroupHeartbeatResponse& response) {
    if (response.error_code != ErrorCode::none) return on_error(response.error_code);
    if (response.member_id) member_id_ = *response.member_id;
    epoch_ = response.member_epoch;
    heartbeat_in(send_owned_ ? 0 : response.heartbeat_interval_ms);
    if (!response.assignment) return;
    auto assigned = partition_set(response.assignment->topic_partitions);
    if (assigned == assigned_) return;
    assigned_ = std::move(assigned);
    reconcile();
}

void Member::on_error(ErrorCode error) {
    world_.trace("member %s is told %d", member_id_.c_str(), static_cast<int>(error));
    switch (error) {
        case ErrorCode::unknown_member_id:
        case ErrorCode::fenced_member_epoch:
            return join(world_.below(200));
        case ErrorCode::request_timed_out:
        case ErrorCode::not_coordinator:
        case ErrorCode::coordinator_not_available:
        case ErrorCode::coordinator_load_in_progress:
            send_all_ = true;
            return heartbeat_in(100);
        default:
            return crash();
    }
}

void Member::reconcile() {
    owned_.insert(owned_.end(), assigned_.begin(), assigned_.end());
    owned_ = sorted_set(std::move(owned_));
    if (owned_ == assigned_) return reconciled();
    if (std::exchange(revoking_, true) || hung_) return;
    // The application's callback, and the last commit.
    world_.after(world_.below(world_.chance(20) ? 4'000 : 200), [this, membership = membership_] {
        if (membership != membership_) return;
        revoking_ = false;
        owned_ = assigned_;
        reconciled();
    });
}

void Member::reconciled() {
    world_.trace("member %s owns %zu partitions in epoch %d", member_id_.c_str(), owned_.size(),
                 epoch_);
    send_owned_ = true;
    if (!in_flight_) heartbeat_in(0);
}

}  // namespace groups::sim
