#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace lab {

/// An action on brokers that injects a fault or undoes one.
enum class FaultAction : uint8_t {
    start,
    stop,  // a clean shutdown
    kill,
    pause,
    resume,
    cut,   // the links to other brokers
    join,  // undoes `cut`
    slow_disk,
    fail_disk,
    fill_disk,
    free_disk,   // undoes any disk fault
    lose_power,  // killed, losing unsynced data
    lose_disk,   // killed, losing all data
    // The following require brokers that the lab has started:
    damage_log,          // a bit flips in a closed segment of a topic
    damage_metadata,     // stopped and damaged; must refuse to start, then loses all data
    fill_metadata,       // no space for the cluster's metadata
    move_clock,          // by seconds, which may be negative; 0 resets it
    drop_requests,       // packets to its controller listener
    drop_responses,      // packets from that listener
    drop_large_packets,  // to and from that listener
    free_network,        // undoes any of these three
    large_requests,      // more than the broker has memory for
    freeze_machine,      // paused together with its watchdog
    silence,             // killed; packets to its ports are dropped until it starts
    launch,              // started, without waiting until it serves
    back_up_disk,        // its data directory is copied
    restore_disk,        // killed, with that copy in place of its data
    damage_disk,         // killed, with a Damage
    slow_network,        // between it and other brokers
    free_bandwidth,      // undoes that limit
    slow_dns,            // each lookup of a name takes seconds; 0 resets it
    send_bulk,
    send_imitations,
    disconnect_bucket,  // every request to the object store fails
    connect_bucket,
    back_up_cluster,  // into the bucket
    add,              // started with a blank disk, as a new member of the cluster
    remove,           // a clean shutdown for good; its disk is deleted
    destroy,          // killed for good, losing all data
    misconfigure,     // restarted with an option that the other brokers don't have
    reconfigure,      // killed, and given its former options
    // Commands of `moldau broker`, which the cluster may refuse:
    drain,
    undrain,
    decommission,
    cancel_decommission,
    unregister,
    aim,  // arms a kafka::FaultRule
    disarm,
    // These act on the program of `moldau lab test`:
    start_program,
    kill_program,
    stop_program,
    restart_program,
    replace_program,  // frozen, while another instance takes over
    resume_program,
    expire_sessions,  // its members are removed from their groups
    trim_input,       // all input so far is deleted
};

constexpr bool needs_disk_shim(FaultAction action) {
    return (action >= FaultAction::slow_disk && action <= FaultAction::lose_power) ||
           action == FaultAction::fill_metadata;
}
constexpr bool acts_on_program(FaultAction action) { return action >= FaultAction::start_program; }

/// Kinds of damage to the files of a broker that is down.
enum class Damage : uint8_t {
    flip_tail,      // a bit in the newest records of each partition
    truncate_tail,  // of each partition
    flip_journal,   // a bit in one of the newest frames
    zero_journal,
    remove_journal,
    flip_store,
    remove_segment,
    remove_file,  // any but a segment or the journal
};

/// Indexed by FaultAction. Used as in "kill broker 2", and in a scenario's "with kill: COMMAND".
inline constexpr std::array<std::string_view, 56> action_names{
    "start",
    "stop",
    "kill",
    "pause",
    "resume",
    "cut",
    "join",
    "slow-disk",
    "fail-disk",
    "fill-disk",
    "free-disk",
    "lose-power",
    "lose-disk",
    "damage-log",
    "damage-metadata",
    "fill-metadata",
    "move-clock",
    "drop-requests",
    "drop-answers",
    "drop-large-packets",
    "free-network",
    "large-requests",
    "freeze-machine",
    "silence",
    "launch",
    "back-up-disk",
    "restore-disk",
    "damage-disk",
    "slow-network",
    "free-bandwidth",
    "slow-dns",
    "send-bulk",
    "send-imitations",
    "disconnect-bucket",
    "connect-bucket",
    "back-up-cluster",
    "add",
    "remove",
    "destroy",
    "misconfigure",
    "reconfigure",
    "drain",
    "undrain",
    "decommission",
    "cancel-decommission",
    "unregister",
    "aim",
    "disarm",
    "start-program",
    "kill-program",
    "stop-program",
    "restart-program",
    "replace-program",
    "resume-program",
    "expire-sessions",
    "trim-input",
};

}  // namespace lab
