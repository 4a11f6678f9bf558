#include "cli/lab/scenario/scenario.h"

namespace lab {

// The files in ready/.
extern const std::string_view leader_killed_lab, controller_killed_lab, rolling_restart_lab,
    network_cut_lab, disk_full_lab, slow_disk_lab, power_loss_lab, power_loss_one_stays_dark_lab,
    zone_outage_lab, scale_up_lab, scale_down_lab, broker_gone_for_good_lab, cluster_lost_lab,
    follower_disk_hangs_lab, leader_disk_hangs_lab, controller_disk_hangs_lab,
    leader_cut_from_followers_lab, planned_moves_lab, process_frozen_lab, machine_frozen_lab,
    overloaded_lab, slow_dns_lab, bucket_down_lab, all_disks_lost_lab, program_lab, registry_lab;

ReadyScenario program_scenario() { return {"program", program_lab}; }
std::string_view registry_faults() { return registry_lab; }

const std::vector<ReadyScenario>& ready_scenarios() {
    static const std::vector<ReadyScenario> all{
        {"leader-killed", leader_killed_lab},
        {"controller-killed", controller_killed_lab},
        {"rolling-restart", rolling_restart_lab},
        {"network-cut", network_cut_lab},
        {"disk-full", disk_full_lab},
        {"slow-disk", slow_disk_lab},
        {"power-loss", power_loss_lab},
        {"power-loss-one-stays-dark", power_loss_one_stays_dark_lab},
        {"zone-outage", zone_outage_lab},
        {"scale-up", scale_up_lab},
        {"scale-down", scale_down_lab},
        {"broker-gone-for-good", broker_gone_for_good_lab},
        {"cluster-lost", cluster_lost_lab},
        {"follower-disk-hangs", follower_disk_hangs_lab},
        {"leader-disk-hangs", leader_disk_hangs_lab},
        {"controller-disk-hangs", controller_disk_hangs_lab},
        {"leader-cut-from-followers", leader_cut_from_followers_lab},
        {"planned-moves", planned_moves_lab},
        {"process-frozen", process_frozen_lab},
        {"machine-frozen", machine_frozen_lab},
        {"overloaded", overloaded_lab},
        {"slow-dns", slow_dns_lab},
        {"bucket-down", bucket_down_lab},
        {"all-disks-lost", all_disks_lost_lab},
    };
    return all;
}

}  // namespace lab
