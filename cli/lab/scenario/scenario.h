#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/lab/report/run.h"
#include "cli/lab/scenario/fault_action.h"
#include "common/base/status.h"

namespace lab {

/// Selects the brokers that a fault hits: by id, or by their role at the time of the fault.
struct BrokerSelector {
    enum class Kind : uint8_t {
        broker,       // `id` to `last_id`
        leader,       // of the most partitions, or of the partition `name`
        follower,     // the broker that leads the fewest partitions
        controller,   // the active one
        other_voter,  // the lowest voter that is not the active controller
        zone,         // all with the rack `name`; local brokers get a, b, c in turn
        all,
        same,  // the brokers that the last fault hit
    };
    Kind kind = Kind::same;
    int32_t id = -1, last_id = -1;
    std::string name;  // of a partition, or of a rack
};

enum class Verb : uint8_t {
    load,     // continues for `seconds`
    kill,     // -9
    stop,     // a clean shutdown
    restart,  // a clean restart; rolling, if several brokers are selected
    pause,    // SIGSTOP
    cut,      // from `other`, or from all others if its kind is all
    fill_disk,
    slow_disk,  // each sync takes `seconds`
    fail_disk,
    lose_power,
    lose_disk,
    damage_log,       // a bit flips in a closed segment, which the broker must repair
    damage_metadata,  // a bit flips while it is stopped: it must not start, and gets a blank disk
    fill_metadata,    // no space for the cluster's metadata only
    clock_ahead,      // the wall clock, by `seconds`
    clock_behind,
    drop_requests,       // packets to its controller listener
    drop_responses,      // packets from that listener
    drop_large_packets,  // to and from that listener, if they exceed `bytes`
    large_requests,      // more at once than it has memory for
    freeze_machine,      // as `pause`, but its watchdog stops too, so its sockets stay open
    silence,             // dies like a machine: no connection is closed or refused
    back_up_disk,
    restore_disk,     // from that backup
    damage_disk,      // by `damage`
    slow_network,     // to `bytes` per second between brokers
    slow_dns,         // each lookup of a name takes `seconds`
    send_bulk,        // `megabytes` at once
    send_imitations,  // of journal frames, until they fill the journal
    disconnect_bucket,
    misconfigure,  // restarted with `option`
    aim,           // arms the kafka::FaultRule in `option`
    kill_program,  // this and the next five act on the program of `moldau lab test`
    stop_program,
    restart_program,
    replace_program,
    expire_sessions,
    trim_input,
    drain,  // this and the next four run a command of `moldau broker`
    undrain,
    decommission,
    cancel_decommission,
    unregister,
    add,              // new brokers, which don't vote
    begin_removing,   // marks brokers as leaving
    remove,           // the same; then waits until they are empty, and stops them
    destroy,          // killed for good, with its disk
    start,            // starts a broker that is down; other faults stay active
    reassign,         // moves a partition off the broker, and back with the broker as leader
    heal,             // undoes all faults so far: starts, resumes, joins, frees
    fail_over,        // the standby replaces the cluster, and all clients restart there
    restore_cluster,  // from the latest backup, and all clients restart
    back_up_cluster,
    wait_in_sync,    // until all replicas are in sync, for at most `seconds`
    wait_leaders,    // until every partition has a leader
    wait_progress,   // until every partition acknowledges records
    wait_effects,    // until every fault so far has taken effect
    wait_tiered,     // until the records so far are only in the bucket
    wait_processed,  // until the program has processed the input so far
    wait_moving,     // until the balancer moves replicas, or has none left to move
    wait_balanced,   // until it has none left to move, and all replicas are in sync
};

/// Whether the verb adds brokers to the cluster, or takes them out of it.
constexpr bool changes_brokers(Verb verb) { return verb >= Verb::add && verb <= Verb::destroy; }

/// Whether the verb stops processes, which a later signal resumes.
constexpr bool is_pause(Verb verb) { return verb == Verb::pause || verb == Verb::freeze_machine; }

/// Whether the fault can end without a restart, and so can have a Rhythm.
constexpr bool can_be_timed(Verb verb) {
    return is_pause(verb) || verb == Verb::cut || verb == Verb::slow_disk ||
           verb == Verb::slow_network ||
           (verb >= Verb::drop_requests && verb <= Verb::drop_large_packets);
}

/// Whether the verb is an operator's command, which `heal` does not undo.
constexpr bool is_runbook_step(Verb verb) {
    return verb >= Verb::drain && verb <= Verb::unregister;
}

constexpr bool needs_program(Verb verb) {
    return (verb >= Verb::kill_program && verb <= Verb::trim_input) || verb == Verb::wait_processed;
}

constexpr bool needs_bucket(Verb verb) {
    return verb == Verb::disconnect_bucket || verb == Verb::restore_cluster ||
           verb == Verb::back_up_cluster || verb == Verb::wait_tiered;
}

/// A verb's phrase in a scenario and, for a fault, the action that it performs.
struct VerbInfo {
    std::string_view text;
    Verb verb = Verb::load;
    FaultAction action = FaultAction::kill;
    const char* past_tense = "";  // as in "killed broker 2"
};
const VerbInfo& verb_info(Verb);

/// The timing of a fault that its own step undoes: "for 1.5s every 2s, 10 times".
struct Rhythm {
    double fault_seconds = 0;   // 0: the fault lasts until it is healed
    double period_seconds = 0;  // from the start of one round to that of the next
    int rounds = 1;

    /// The step ends with its last fault.
    double total_seconds() const { return (rounds - 1) * period_seconds + fault_seconds; }
};

struct Instruction {
    Verb verb = Verb::load;
    BrokerSelector selector, other;
    double seconds = 0;
    int megabytes = 0;
    int bytes = 0;
    Rhythm rhythm;
    Damage damage = Damage::flip_tail;
    std::string option;  // key=value, or a rule
    std::string text;    // the line, without its comment
};

/// The quantity that an expectation constrains.
enum class Measure : uint8_t {
    lost,
    not_copied,
    anomalies,
    refused,
    in_doubt,
    acknowledged,
    gap,
    latency,
    recovery,
    replica_spread,
    leader_spread,
    under_replicated,
    leader_changes,
};
enum class Statistic : uint8_t { p50, p99, longest };
enum class Compare : uint8_t { less, at_most, equal, at_least, more };

struct Expectation {
    Measure measure = Measure::lost;
    Statistic statistic = Statistic::longest;  // for gap, latency and recovery
    Compare compare = Compare::equal;
    double value = 0;  // seconds for times
    std::string text;
};

struct Scenario {
    std::string name;
    std::string text;  // the whole file
    int brokers = 3;   // if the lab starts the cluster
    int voters = 3;    // the first of them, which are also controllers
    int partitions = 6, replicas = 3, min_isr = 2;
    bool acks_all = true;
    int rate = 600;  // records per second
    /// Load options: add transactions and compacted topics; create and delete topics; don't poll
    /// the partitions' end offsets.
    bool transactions = false, churn = false, no_ends = false;
    bool all_group_types = false;  // also a group of both protocols, and a share group
    bool imitations = false;  // values look like journal frames, record batches and index heads
    bool standby = false;     // a second cluster copies the first through a link
    int retention = 0;        // bytes that a partition keeps; 0: all
    /// The load's topics are tiered; the cluster takes a backup every few seconds.
    bool bucket = false, backups = false;
    /// If the lab starts the cluster: clients log in over TLS; key=value options for every broker.
    bool secure = false;
    std::vector<std::string> options;
    /// Shell commands that perform actions on external brokers, by action name. For "with kill: ssh
    /// {host} sudo pkill -KILL moldau", "kill" maps to the text after the colon.
    std::map<std::string, std::string, std::less<>> commands;
    std::vector<Instruction> instructions;
    std::vector<Expectation> expectations;

    /// The minimum duration: the sum of the load steps and the timed faults.
    double seconds() const;
    /// The number of broker ids that it uses: those at the start, and those that it adds.
    int max_brokers() const;
    /// Whether it changes the brokers, or waits for the balancer.
    bool uses_balancer() const;
    bool has(Verb) const;
    /// Whether its clients move to another cluster: a standby, or a restored one.
    bool replaces_cluster() const { return standby || has(Verb::restore_cluster); }
};

/// Parses a scenario. Each error names its line and what is valid there. See docs/lab.md.
base::Result<Scenario> parse_scenario(std::string_view name, std::string_view text,
                                      Scenario defaults = {});

/// A built-in scenario.
struct ReadyScenario {
    std::string_view name, text;
};
const std::vector<ReadyScenario>& ready_scenarios();
/// The default of `moldau lab test`.
ReadyScenario program_scenario();
/// Its continuation for an input with a schema.
std::string_view registry_faults();

/// Evaluates the scenario's expectations against the run. The promises that always hold (no loss,
/// no other anomaly) are checked separately, and need no line.
std::vector<ExpectationResult> judge_expectations(const Scenario&, const Run&);

}  // namespace lab
