#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "broker/membership/controller_link.h"
#include "broker/membership/health.h"
#include "broker/membership/session.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/metadata/image.h"

namespace broker {

/// This broker's session with the active controller: registers it, tells that it lives, asks for it
/// to be in service once it can be, and out of it when the broker stops. Lives on the home shard.
class Registration {
  public:
    Registration(io::Shard& home, ControllerLink&, std::chrono::milliseconds heartbeat);

    /// Registers; `done` gets the broker's epoch, or why it can't have one, once. What may pass is
    /// tried again for as long as it takes. From then on heartbeats are sent, that leave the broker
    /// fenced. If it is forgotten meanwhile, it registers again.
    void start(const metadata::Broker&, const std::string& cluster_id, int64_t previous_epoch,
               base::Function<void(kafka::Outcome<int64_t>)> done);
    /// Runs on the home shard with each epoch that the broker is registered with, before anything
    /// else hears of it.
    void on_epoch(base::Function<void(int64_t)> told) { told_epoch_ = std::move(told); }
    /// Runs on the home shard with false once the controller may have given this broker's
    /// leaderships away: it has not answered for `session`, or it has answered that the broker is
    /// out of service. With true once it answers that it serves, and this broker knows all that was
    /// decided until then.
    void on_session(std::chrono::milliseconds session, base::Function<void(bool)> told) {
        session_ = Session(session.count());
        told_session_ = std::move(told);
    }
    /// Runs on the home shard with when the session is over if nothing more is heard: with every
    /// answer. A process that was stopped finds by it, before any timer has run, that it is over.
    void on_session_end(base::Function<void(base::InstantMs)> told) {
        told_session_end_ = std::move(told);
    }
    /// The controller may have fenced this broker at any time after `since`.
    void end_session(base::InstantMs since);
    /// Checked before each heartbeat. While this broker is unfit, it asks that others lead.
    void set_health(Health& health) { health_ = &health; }
    /// Logs that the controller has fenced this broker, or unfenced it, as the metadata shows.
    void log_fencing(bool is_fenced) const;
    /// How far this broker has brought the metadata into effect. `awaited`: somebody waits for the
    /// controller to hear of that.
    void caught_up_to(int64_t metadata_index, bool awaited);
    /// It can serve from now on: `done` runs once the controller has taken it into service, with
    /// the index of the entry that says so.
    void serve(base::Function<void(int64_t index)> done);
    /// Gives its leaderships away, as long as somebody else may have them: `done` runs when nothing
    /// depends on this broker any more, or `patience` is over. No heartbeat is sent afterwards.
    void withdraw(std::chrono::milliseconds patience, base::Function<void()> done);
    void stop();

    /// -1 while it is not registered. On the home shard.
    int64_t epoch() const { return epoch_; }
    /// How log lines name it: "[broker 3 epoch 7]".
    std::string label() const;

  private:
    void register_now();
    void registered(
        const kafka::Outcome<controller::Service::Answered<kafka::BrokerRegistrationResponse>>&);
    void beat();
    void beaten(
        const kafka::Outcome<controller::Service::Answered<kafka::BrokerHeartbeatResponse>>&);
    void beat_after(std::chrono::milliseconds);
    void retry_registration(const std::string& why);
    void register_again(kafka::ErrorCode why);
    void renew_session(int64_t index, const kafka::BrokerHeartbeatResponse&);
    void check_session();
    bool asks_itself() const { return link_.controller_id() == request_.broker_id; }
    void withdrawn();
    void give_up(const std::string& why);

    io::Shard& home_;
    ControllerLink& link_;
    const std::chrono::milliseconds heartbeat_;
    kafka::BrokerRegistrationRequest request_;
    base::Function<void(int64_t)> told_epoch_;
    Health* health_ = nullptr;
    std::optional<base::InstantMs> peer_sync_ms_;  // by the response to the last heartbeat
    Session session_{0};
    bool in_session_ = true;  // as was told
    base::Function<void(bool)> told_session_;
    base::Function<void(base::InstantMs)> told_session_end_;
    std::unique_ptr<io::Timer> session_timer_;
    bool sent_to_self_ = false;    // the heartbeat that is out, or was last: here
    base::InstantMs sent_at_ = 0;  // that one
    base::Function<void(kafka::Outcome<int64_t>)> on_registered_;
    base::Function<void(int64_t)> on_served_;
    base::Function<void()> on_withdrawn_;
    base::InstantMs give_up_at_ = 0;  // registering another process's id, or withdrawing
    int64_t epoch_ = -1;
    bool serves_ = false;
    bool withdraws_ = false;
    bool fit_at_last_ = true;  // when the last heartbeat was sent
    std::string refusal_;      // why it is not registered yet, as logged
    int unanswered_ = 0;       // heartbeats, one after the other
    bool asking_ = false;
    bool again_ = false;  // what is to be told has changed while one was out
    bool stopped_ = false;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker
