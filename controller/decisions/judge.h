#pragma once
#include <map>
#include <optional>
#include <string>

#include "common/base/lateness.h"
#include "common/base/probation.h"
#include "common/kafka/messages/broker_heartbeat.h"
#include "controller/decisions/decision.h"
#include "controller/decisions/liveness.h"

namespace controller {

/// Decides what happens to a broker that runs, but is sick. Brokers only report their symptoms,
/// with each heartbeat. The state is the active controller's, and is not replicated.
///
/// - A broker is sick while it stalls, while its heartbeats are late, or while its followers can't
///   keep up with it. Nothing counts against it while the majority of the brokers is sick too.
/// - A broker that stalls is fenced if every partition can spare it. It returns when it has
///   recovered, or earlier if a partition needs it.
/// - A broker that stalls or has a slow network, and is not fenced, loses those leaderships that
///   healthy replicas can take over.
/// - A broker that is sick for more than a third of the time is demoted: its replicas leave the
///   ISRs that can spare them. That ends after a healthy period, which doubles with each relapse.
///   Time with a slow network counts double.
/// - A broker that is well again is pardoned as soon as one with which it shares a partition turns
///   sick. Not so after a slow network, which shows only while a broker leads.
class Judge {
  public:
    /// `slow_ms` is replica.slow.threshold.ms. With 0, no broker is demoted.
    explicit Judge(base::InstantMs slow_ms) : slow_ms_(slow_ms) {}

    /// Takes note of a heartbeat that carries the broker's current epoch.
    void report(const kafka::BrokerHeartbeatRequest&, base::InstantMs now);
    /// Adds up for how long each broker has been sick. Called several times a second.
    void tick(const metadata::Image&, Sessions&, base::InstantMs now);

    /// Whether a fenced broker should stay so, although it asks to serve again.
    bool keeps_fenced(const State&, base::BrokerId) const;
    struct Sentence {
        Records records;
        std::string cause;
        bool fences = false;
    };
    /// Decides on a broker in service that has just reported. The records become entry `index`.
    Sentence sentence(const State&, base::BrokerId, int64_t index);
    kafka::BrokerDemotion demotion(base::BrokerId) const;
    /// The sync time that other brokers compare their disks with. A broker whose event loop hangs
    /// in a write starts no sync, so its long wait counts instead.
    int32_t sync_ms(const kafka::BrokerHeartbeatRequest&) const;

  private:
    struct Case {
        int64_t epoch = -1;
        kafka::BrokerSymptoms symptoms;
        bool wants_fence = false;
        base::InstantMs wait_ms = 0;  // the longest that it has reported lately
        base::InstantMs waited_at = 0;
        base::InstantMs silence_ms = 0;  // 0 while its heartbeats are on time
        bool has_slow_network = false;
        /// The part of its current stall or silence that has been counted.
        base::InstantMs episode_ms = 0;
        /// Its last spell of sickness or long waits, on the clock of the sessions.
        base::InstantMs troubled_from = 0, troubled_until = 0;
        base::Lateness lateness;
        base::Probation probation;
        kafka::BrokerDemotion demotion;
        bool is_fenced_for_stall = false;

        bool is_sick() const { return symptoms.stalled || silence_ms > 0 || has_slow_network; }
    };
    /// How the partitions with a replica on one broker would fare without it.
    struct Dependence {
        size_t partitions = 0;
        size_t in_sync = 0;
        size_t relieved = 0;  // it is in sync, and healthy replicas could do without it
        size_t in_need = 0;
    };

    bool is_waiting(const Case&) const;
    bool has_slow_network(const metadata::Image&, base::BrokerId, const Case&) const;
    void add_time(Case&, bool counts, base::InstantMs elapsed_ms);
    void note_trouble(Case&) const;
    bool is_needed(const metadata::Image&, base::BrokerId) const;
    bool can_stand_in(const metadata::Image&, base::BrokerId, const Case& sick) const;
    Dependence dependence(const State&, base::BrokerId) const;
    Records move_leaderships(const State&, base::BrokerId) const;

    base::InstantMs slow_ms_;
    std::map<base::BrokerId, Case> cases_;
    base::InstantMs clock_ms_ = 0;  // see Sessions::running
};

}  // namespace controller
