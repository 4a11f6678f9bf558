#pragma once
#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/rpc/kafka_translation.h"
#include "broker/rpc/member_broker.h"
#include "common/base/backoff.h"
#include "common/base/function.h"

namespace broker::rpc {

/// The heartbeats of a member of the consumer or share protocol: one in flight at a time, retried
/// while the coordinator moves. Runs on its broker's shard.
template <class Request, class Response>
class HeartbeatLoop : public std::enable_shared_from_this<HeartbeatLoop<Request, Response>> {
  public:
    HeartbeatLoop(const HeartbeatLoop&) = delete;
    virtual ~HeartbeatLoop() = default;

    void join() {
        started_at_ = now();
        find_coordinator();
    }
    /// Stops the heartbeats and leaves the group. `done` runs once the coordinator has responded,
    /// or the request has failed. Call it at most once.
    void leave(base::Function<void()> done) {
        stop();
        on_left_ = std::move(done);
        // A join that arrived after the leave would add the member again.
        if (!in_flight_) send_leave();
    }
    const std::string& group() const { return group_; }
    const std::string& member_id() const { return member_id_; }

  protected:
    HeartbeatLoop(std::shared_ptr<MemberBroker> broker, std::string group, std::string member_id)
        : broker_(std::move(broker)), group_(std::move(group)), member_id_(std::move(member_id)) {}

    /// The next heartbeat, without the ids of the group and the member.
    virtual Request heartbeat() const = 0;
    /// Gets a retriable error only if the join has kept failing for join_retry_timeout. The next
    /// heartbeat is already scheduled. Never runs after stop().
    virtual void on_response(const Response&) = 0;

    /// Returns false if the loop was already stopped.
    bool stop() {
        timer_.reset();
        return !std::exchange(stopped_, true);
    }
    /// Whether this broker has stalled, or can't reach the coordinator. The client may have
    /// rejoined through another broker by now, with the same member id.
    bool is_stalled() const {
        return last_response_at_ && now() - *last_response_at_ > client_failover_timeout.count();
    }
    base::InstantMs now() const { return broker_->shard().now(); }

    const std::shared_ptr<MemberBroker> broker_;

  private:
    static constexpr kafka::Version kVersion = 1;
    /// The first heartbeats follow each other quickly, as a new member waits for its partitions.
    static constexpr base::Backoff kInterval{.initial_ms = 25,
                                             .max_ms = member_heartbeat_interval.count()};

    void find_coordinator() {
        broker_->send(
            find_coordinator_frame(CoordinatorKey{.id = group_}),
            [self = this->shared_from_this()](const base::Result<base::Bytes>&) {
                if (!self->stopped_) self->send_heartbeat();
            },
            member_request_timeout);
    }

    void send(Request request, KafkaClient::Done done) {
        request.group_id = group_;
        request.member_id = member_id_;
        broker_->send(member_frame(request, kVersion), std::move(done), member_request_timeout);
    }

    void send_heartbeat() {
        in_flight_ = true;
        send(heartbeat(),
             [self = this->shared_from_this()](const base::Result<base::Bytes>& bytes) {
                 self->in_flight_ = false;
                 if (self->on_left_) self->send_leave();
                 else if (!self->stopped_)
                     self->handle(decode_member_response<Response>(bytes, kVersion));
             });
    }

    void handle(const Response& response) {
        using std::chrono::milliseconds;
        if (last_response_at_ && response.error_code != kafka::ErrorCode::network_exception)
            last_response_at_ = now();
        if (kafka::retriable(response.error_code) &&
            (last_response_at_ || now() - started_at_ <= join_retry_timeout.count())) {
            timer_ = broker_->shard().after(milliseconds(retry_backoff.delay_ms(retries_++)),
                                            [this] { find_coordinator(); });
            return;
        }
        last_response_at_ = now();
        retries_ = 0;
        int64_t delay_ms = kInterval.delay_ms(responses_++);
        if (response.heartbeat_interval_ms > 0)
            delay_ms = std::min<int64_t>(delay_ms, response.heartbeat_interval_ms);
        timer_ = broker_->shard().after(milliseconds(delay_ms), [this] { send_heartbeat(); });
        on_response(response);
    }

    void send_leave() {
        Request request;
        request.member_epoch = -1;
        send(std::move(request),
             [self = this->shared_from_this()](const base::Result<base::Bytes>&) {
                 std::exchange(self->on_left_, nullptr)();
             });
    }

    const std::string group_;
    const std::string member_id_;
    base::InstantMs started_at_ = 0;
    std::optional<base::InstantMs> last_response_at_;  // from the coordinator, since the join
    int64_t retries_ = 0;                              // since the last response
    int64_t responses_ = 0;
    std::unique_ptr<io::Timer> timer_;
    base::Function<void()> on_left_;
    bool in_flight_ = false;
    bool stopped_ = false;
};

}  // namespace broker::rpc
