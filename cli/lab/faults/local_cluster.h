#pragma once
#include <sys/types.h>

#include <chrono>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cli/lab/cluster/successor.h"
#include "cli/lab/cluster/watch.h"
#include "cli/lab/faults/aimed_rules.h"
#include "cli/lab/faults/packets.h"
#include "cli/lab/faults/shim_time.h"
#include "cli/lab/faults/silence.h"
#include "cli/lab/faults/target.h"
#include "cli/lab/load/shared.h"
#include "cli/local/cluster.h"
#include "cli/local/faulty_disk.h"
#include "cli/local/port_claim.h"
#include "cli/local/subprocess.h"
#include "common/base/function.h"

namespace lab {

/// Brokers that the lab starts as processes on this machine. They exit with the lab, even if it is
/// killed.
class LocalCluster : public Target {
  public:
    struct Setup {
        int brokers = 3;
        int voters = 3;       // the first of them
        int max_brokers = 3;  // with those that are added later
        /// Whether to preload the shims that disk, clock and DNS faults require.
        bool disk_faults = false, clock_faults = false, dns_faults = false;
        bool damages_disks = false;        // the scenario uses FaultAction::damage_disk
        bool secure = false;               // clients log in, over TLS
        bool registry = false;             // each broker serves the schema registry
        bool bucket = false;               // a folder beside the brokers
        std::vector<std::string> options;  // key=value
        uint64_t seed = 0;                 // for random choices
    };
    /// Starts the brokers in an empty folder, on free ports. `interrupted` is polled during every
    /// wait.
    static base::Result<std::unique_ptr<LocalCluster>> start(const std::string& path,
                                                             const Setup& setup,
                                                             base::Function<bool()> interrupted);
    ~LocalCluster() override;

    std::string text() const override;
    const cli::Common& clients() const override { return clients_; }
    load::GrpcAccess grpc() const;
    std::string registry_url() const { return cli::local::registry_url(member(0)); }
    /// The brokers that can be added, as Metadata will list them.
    std::vector<Watch::Broker> spares() const;
    base::Status check_supported(FaultAction) const override;
    base::Status execute(const ActionRequest&) override;
    std::vector<int32_t> ended() const override;
    std::vector<int32_t> absent() const override { return {absent_.begin(), absent_.end()}; }
    base::Status check_for_crashes() override;
    std::optional<bool> has_hit_fault(FaultAction, int32_t broker) const override;
    uint64_t hits_of(const std::string& rule) const override { return rules_.hits_of(rule); }
    bool is_led() const override;
    base::Result<bool> is_settled(bool in_sync) override;
    std::string unsettled() const override { return unsettled_; }
    base::Result<std::vector<Data>> end() override;

    /// Replaces the cluster with its latest backup, on blank disks and new ports. Only after
    /// FaultAction::back_up_cluster. kDataLoss: the restore failed.
    base::Result<Successor> restore_cluster(const std::string& topic);
    /// kDataLoss: there is no backup, or the latest one is damaged.
    base::Status verify_backup() const;

  private:
    /// One check of the cluster's state may take this long. On a busy machine the load leaves
    /// little CPU time for it, and a check that is cut short never succeeds, however often it is
    /// repeated.
    static constexpr std::chrono::seconds check_timeout{15};

    /// The recipients of a signal: a broker's process alone, or its watchdog too.
    enum class Scope : uint8_t { process, machine };

    LocalCluster(const std::string& path, const Setup& setup, base::Function<bool()> interrupted);

    base::Status dispatch(const ActionRequest&);
    base::Status start_all();
    /// Gives all brokers new ports.
    base::Result<cli::local::PortClaim> assign_ports();
    /// The broker's options while it is not misconfigured, as key=value.
    std::vector<std::string> options_of(int32_t broker) const;
    base::Status add_shims(cli::local::Member&) const;
    /// Launches those that are not running, without waiting until they serve.
    base::Status launch(const std::vector<int32_t>& brokers);
    base::Status start(const std::vector<int32_t>& brokers);
    base::Status stop(const std::vector<int32_t>& brokers) const;
    base::Status kill(const std::vector<int32_t>& brokers, Scope = Scope::machine);
    base::Status lose_disks(const std::vector<int32_t>& brokers);
    /// Deletes the brokers' data; nothing restarts them until they are added again.
    base::Status discard(const std::vector<int32_t>& brokers);
    bool was_killed_by_rule(int32_t broker) const;
    /// Collects the exit statuses of child processes.
    void reap();
    /// Sets the brokers' clock offset or DNS delay.
    base::Status set_shim_time(const ActionRequest&) const;
    base::Status inject_disk_fault(const ActionRequest&) const;
    base::Status free_disks(const std::vector<int32_t>& brokers);
    base::Status lose_power(const ActionRequest&);
    base::Status signal(int32_t broker, Scope, int number) const;
    /// Stops the broker, and waits until none of its threads runs.
    base::Status suspend(int32_t broker, Scope) const;
    base::Status pause(const ActionRequest&, Scope) const;
    base::Status resume(const std::vector<int32_t>& brokers) const;
    base::Status link(const ActionRequest&) const;

    // In local_damage.cc.
    base::Status damage_log(int32_t broker, const std::string& topic);
    base::Status damage_metadata(int32_t broker);
    base::Status fill_metadata(const ActionRequest&);
    base::Status change_metadata_until_hit(const ActionRequest&);
    base::Status supervise(int32_t broker);
    base::Status drop_packets(const ActionRequest&) const;
    base::Status send_requests(const ActionRequest&) const;
    base::Status throttle(const ActionRequest&) const;
    base::Status send_burst(const ActionRequest&);
    size_t count_in_log(int32_t broker, std::string_view what) const;
    base::Status check_health() const;

    // In local_outage.cc.
    base::Status silence(const std::vector<int32_t>& brokers);
    std::string backup_path(int32_t broker) const;
    base::Status back_up(int32_t broker) const;
    base::Result<std::string> restore(int32_t broker) const;
    base::Result<std::string> find_topic_id(const std::string& topic) const;
    base::Status damage_disks(const ActionRequest&);
    /// Whether the broker has exited with an error message since its disk was damaged or restored.
    bool has_refused_damage(int32_t broker) const;

    // In local_mistakes.cc.
    base::Status misconfigure(const ActionRequest&);
    base::Status reconfigure(const std::vector<int32_t>& brokers);
    /// Whether the controller warns that an option of this broker differs from the cluster's.
    bool is_named_as_misconfigured(int32_t broker) const;
    /// A refusal is no error. kFailedPrecondition: the command timed out, or was not understood.
    base::Status run_broker_command(const ActionRequest&) const;
    /// Runs this program with those arguments.
    base::Result<cli::local::SubprocessResult> run_command(std::vector<std::string> arguments,
                                                           std::chrono::seconds timeout) const;
    /// Appends the arguments that connect a command to the cluster.
    std::vector<std::string> as_client(std::vector<std::string> arguments) const;

    // In local_bucket.cc.
    std::string bucket_path() const { return path_ + "/bucket"; }
    base::Status create_bucket();
    base::Status set_bucket_connected(bool connected);
    size_t count_bucket_failures() const;
    base::Status back_up_cluster(const ActionRequest&);
    base::Status restore_node(int32_t broker, const std::string& from) const;
    /// kDataLoss, with its output, if it fails.
    base::Status run_backup_command(const std::vector<std::string>& arguments) const;

    std::vector<int32_t> all() const;  // except the absent ones
    const cli::local::Member& member(int32_t broker) const {
        return members_[static_cast<size_t>(broker)];
    }
    cli::local::FaultyDisk disk(int32_t broker) const {
        return cli::local::FaultyDisk(member(broker).folder);
    }
    ShimTime clock_offset(int32_t broker) const;
    ShimTime dns_delay(int32_t broker) const;
    Packets packets() const { return Packets(path_ + "/iptables.log"); }

    std::string path_;
    Setup setup_;
    base::Function<bool()> interrupted_;
    std::vector<cli::local::Member> members_;  // by id
    std::set<int32_t> absent_;
    // The repairs that each broker had logged before its log was damaged.
    std::map<int32_t, size_t> repairs_before_;
    std::map<int32_t, int> probe_failures_;  // consecutive failed probes of supervised brokers
    std::set<int32_t> may_end_;  // brokers that a fault may terminate, until they restart
    std::map<int32_t, cli::local::Started> launched_;  // the latest launch of each broker
    std::set<int32_t> unready_;                        // launched, and not yet seen to serve
    std::set<int32_t> damaged_;  // or restored, until the cluster has recovered
    std::map<int32_t, Silence> silences_;
    AimedRules rules_{path_};
    std::string topic_id_;               // of the topic whose segments are damaged
    int bursts_ = 0;                     // each uses a new topic
    size_t bucket_failures_before_ = 0;  // logged before its last outage
    Offsets ends_before_backup_;
    std::map<pid_t, int> exit_statuses_;  // from waitpid()
    std::mt19937_64 random_;
    cli::Common clients_;
    std::string unsettled_;  // as of the last check
};

}  // namespace lab
