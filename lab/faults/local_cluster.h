#pragma once
#include <sys/types.h>

#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/function.h"
#include "cli/local/cluster.h"
#include "lab/faults/packets.h"
#include "lab/faults/silence.h"
#include "lab/faults/target.h"
#include "lab/faults/wall_clock.h"
#include "lab/load/shared.h"

namespace cli::trial {

/// Brokers that the lab starts for itself, as processes of this machine. They end with it, also if
/// it is killed.
class LocalCluster : public Target {
  public:
    struct Setup {
        int brokers = 3;
        /// Each runs with a library that can spoil its disk, or move its clock; otherwise nothing
        /// can.
        bool disk_faults = false, clock_faults = false;
        bool damages_disks = false;        // Deed::damage_disk will come
        bool secure = false;               // clients log in, over TLS
        std::vector<std::string> options;  // key=value
        uint64_t seed = 0;                 // of what is left to chance
    };
    /// In an empty folder, on ports that are free. `interrupted` is asked during every wait.
    static base::Result<std::unique_ptr<LocalCluster>> start(const std::string& path,
                                                             const Setup& setup,
                                                             base::Function<bool()> interrupted);
    ~LocalCluster() override;

    std::string text() const override;
    const Common& clients() const override { return clients_; }
    load::GrpcAccess grpc() const;
    base::Status can(Deed) const override;
    base::Status carry_out(const Act&) override;
    std::vector<int32_t> ended() const override;
    base::Status look_for_crashes() override;
    std::optional<bool> has_met(Deed, int32_t broker) const override;
    bool is_led() const override;
    base::Result<bool> is_settled(bool in_sync) override;
    base::Result<std::vector<Data>> end() override;

  private:
    LocalCluster(const std::string& path, const Setup& setup, base::Function<bool()> interrupted);

    base::Status dispatch(const Act&);
    base::Status start_all();
    base::Status choose_ports();
    base::Result<std::vector<std::string>> environment(int32_t broker) const;
    /// Those that don't run; does not wait until they serve.
    base::Status launch(const std::vector<int32_t>& brokers);
    base::Status start(const std::vector<int32_t>& brokers);
    base::Status stop(const std::vector<int32_t>& brokers) const;
    base::Status kill(const std::vector<int32_t>& brokers);
    base::Status lose_disks(const std::vector<int32_t>& brokers);
    /// Collects those that have ended.
    void reap();
    base::Status spoil(const Act&);
    base::Status free_disks(const std::vector<int32_t>& brokers);
    base::Status lose_power(const Act&);
    base::Status signal(int32_t broker, int number) const;
    base::Status link(const Act&) const;

    // In local_damage.cc.
    base::Status damage_log(int32_t broker, const std::string& topic);
    base::Status damage_metadata(int32_t broker);
    base::Status fill_metadata(const Act&);
    base::Status change_metadata_until_met(const Act&);
    base::Status supervise(int32_t broker);
    base::Status drop_packets(const Act&) const;
    base::Status send_requests(const Act&) const;
    base::Status throttle(const Act&) const;
    base::Status send_burst(const Act&);
    size_t count_in_log(int32_t broker, std::string_view what) const;
    bool is_whole() const;

    // In local_outage.cc.
    base::Status silence(const std::vector<int32_t>& brokers);
    std::string backup_path(int32_t broker) const;
    base::Status back_up(int32_t broker) const;
    base::Result<std::string> restore(int32_t broker) const;
    base::Status find_topic_id(const std::string& topic);
    base::Status damage_disks(const Act&);
    /// Whether it has ended, and said why, since its disk was damaged or restored.
    bool has_refused_damage(int32_t broker) const;

    local::Member& member(int32_t broker) { return members_[static_cast<size_t>(broker)]; }
    const local::Member& member(int32_t broker) const {
        return members_[static_cast<size_t>(broker)];
    }
    std::string notes(int32_t broker) const;
    std::string fault_file(int32_t broker) const;
    WallClock clock(int32_t broker) const;
    Packets packets() const { return Packets(path_ + "/iptables.log"); }

    std::string path_;
    Setup setup_;
    base::Function<bool()> interrupted_;
    std::vector<local::Member> members_;         // by id
    std::map<int32_t, uint64_t> faults_before_;  // of disks that are spoiled now, as noted
    std::map<int32_t, size_t> repairs_before_;   // of logs that were damaged, as brokers told
    std::map<int32_t, int> refusals_;  // of probes in a row, by brokers that are supervised now
    std::set<int32_t> may_end_;        // by what was done to them, until they have started again
    std::map<int32_t, local::Started> launched_;  // as they were started last
    std::set<int32_t> unready_;                   // launched, and not yet seen to serve
    std::set<int32_t> damaged_;                   // or restored, until all is well again
    std::map<int32_t, Silence> silences_;
    std::string topic_id_;          // of the topic whose segments are damaged
    int bursts_ = 0;                // each has a topic of its own
    std::map<pid_t, int> endings_;  // as waitpid() has them
    std::mt19937_64 random_;
    Common clients_;
};

/// What is preloaded into a broker to spoil its "disk" or "clock": beside this program, as it was
/// built, or where it is installed. kNotFound: it is not there.
base::Result<std::string> find_shim(const std::string& of);

}  // namespace cli::trial
