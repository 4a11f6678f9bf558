#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/membership/link_symptoms.h"
#include "broker/membership/slow_disk.h"
#include "broker/membership/stalls.h"
#include "broker/settings.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/kafka/messages/degradation.h"

namespace controller {
class Service;
}
namespace replication {
class LogDir;
class Partitions;
}  // namespace replication

namespace broker {

/// Whether this broker can do its share of the work: its disks keep up with those of the others,
/// and its event loops turn. A degraded log directory costs only its own partitions where that is
/// possible. The rest it reports to the controller's judge. Lives on the home shard; what it asks
/// the other shards may outlive it.
class Health {
  public:
    Health(const Settings&, io::Shards&, replication::Partitions&, const controller::Service&);

    struct Verdict {
        bool fit = true;
        std::optional<base::InstantMs>
            sync_ms;  // of the slowest log directory that is not degraded
        kafka::BrokerSymptoms symptoms = {};
    };
    /// With every heartbeat. `peer_sync_ms`: from the response to the one before. A log directory
    /// that was fenced by a failed sync is so until the next start: unfit for good is who has no
    /// other.
    Verdict check(std::optional<base::InstantMs> peer_sync_ms);
    /// Follows the response to a heartbeat.
    void set_demotion(const kafka::BrokerDemotion&);
    /// As of the last check.
    const std::vector<kafka::Degradation>& degradations() const { return degradations_; }
    void set_in_session(bool in_session) { in_session_ = in_session; }
    /// Runs with every check. False while an event loop is blocked, and clients are better off with
    /// other brokers.
    void on_responsive(base::Function<void(bool)> callback) {
        on_responsive_ = std::move(callback);
    }

  private:
    struct Disk {
        replication::LogDir& dir;
        SlowDisk pace;
        Stalls stalls;
        bool is_isolated = false;  // see can_isolate()
    };
    struct Probe {
        /// When a shard or the pool was given a task that it has not run yet; 0: it has.
        std::atomic<base::InstantMs> since = 0;
        replication::PeerActivity activity;  // written by that task
    };

    /// These return why the broker is unfit; empty if it is not.
    std::string check_disk(Disk&, std::optional<base::InstantMs> peer_ms, base::InstantMs now);
    std::string check_metadata_log(base::InstantMs now);
    std::string check_loops(std::optional<base::InstantMs> since, base::InstantMs now);

    void note_wait(std::optional<base::InstantMs> since, base::InstantMs now);
    bool can_isolate(const Disk&) const;
    void set_speed(const Disk&) const;
    bool should_turn_clients_away(base::InstantMs blocked_ms) const;
    std::optional<base::InstantMs> oldest_probe(base::InstantMs now);
    void log_fitness(const std::string& why_unfit);

    const Settings& settings_;
    io::Shards& shards_;
    replication::Partitions& partitions_;
    const controller::Service& service_;
    std::vector<Disk> disks_;
    std::vector<std::shared_ptr<Probe>> probes_;  // by shard, and last that of the pool
    Stalls metadata_log_, loops_;
    std::vector<kafka::Degradation> degradations_;
    LinkSymptoms links_;
    base::InstantMs wait_ms_ = 0;  // the longest that this check has found
    std::string demotion_;
    bool fit_ = true;
    bool in_session_ = true;
    bool responsive_ = true;
    base::Function<void(bool)> on_responsive_;
};

/// For a node that is no broker: whether a write of its metadata log has stalled.
std::vector<kafka::Degradation> controller_degradations(const Settings&,
                                                        const controller::Service&);

}  // namespace broker
