#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "lab/report/run.h"
#include "lab/scenario/fault_action.h"

namespace lab {

/// Whom a fault is done to: told by id, or found when it is time.
struct Who {
    enum class Kind : uint8_t {
        broker,      // `id`
        leader,      // of most partitions, or of `partition`
        follower,    // one that leads least
        controller,  // the active one
        zone,        // all with the rack `name`: a, b, c in turn where the lab starts the brokers
        all,
        same,  // whom the last fault was done to
    };
    Kind kind = Kind::same;
    int32_t id = -1;
    std::string name;  // of a partition, or of a rack
};

enum class Verb : uint8_t {
    load,     // goes on for `seconds`
    kill,     // -9
    stop,     // in order
    restart,  // in order; all, one after the other, if `who` is all
    pause,    // SIGSTOP; for `seconds` alone if there are any
    cut,      // from `other`; of kind all: from all others
    fill_disk,
    slow_disk,  // each sync takes `seconds`
    fail_disk,
    lose_power,
    lose_disk,
    damage_log,       // a bit flips in a segment that is closed: the broker must repair it
    damage_metadata,  // the same while it is stopped: it must not start, and gets a blank disk
    fill_metadata,    // no space for the cluster's metadata alone
    clock_ahead,      // the wall clock, by `seconds`
    clock_behind,
    drop_requests,   // packets to its controller listener
    drop_answers,    // packets from there
    large_requests,  // more at once than it has memory for
    silence,         // dies like a machine: no connection is closed or refused
    back_up_disk,
    restore_disk,     // from that backup
    damage_disk,      // by `damage`
    slow_network,     // to `megabytes` a second between brokers
    send_bulk,        // `megabytes` at once
    send_imitations,  // of journal frames, until they fill the journal
    start,            // one that is down; other faults go on
    reassign,         // a partition gives up its replica there, and gets it back as its leader
    heal,             // whatever the faults so far did: starts, resumes, joins, frees
    wait_in_sync,     // until all replicas are, for `seconds` at most
    wait_leaders,     // until every partition has a leader
    wait_progress,    // until every partition acknowledges
    wait_effects,     // until every fault so far has had its effect
};

struct Instruction {
    Verb verb = Verb::load;
    Who who, other;
    double seconds = 0;
    int megabytes = 0;
    Damage damage = Damage::flip_tail;
    std::string text;  // the line, without its comment
    int line = 0;
};

/// What an expectation is about.
enum class Measure : uint8_t {
    lost,
    anomalies,
    refused,
    in_doubt,
    acknowledged,
    gap,
    latency,
    recovery
};
enum class Statistic : uint8_t { p50, p99, longest };
enum class Compare : uint8_t { less, at_most, equal, at_least, more };

struct Expectation {
    Measure measure = Measure::lost;
    Statistic statistic = Statistic::longest;  // of gap, latency and recovery
    Compare compare = Compare::equal;
    double value = 0;  // seconds for times
    std::string text;
    int line = 0;
};

struct Scenario {
    std::string name, about;  // `about`: the first comment
    std::string text;         // all of it
    int brokers = 3;          // of a cluster that the lab starts
    int partitions = 6, replicas = 3, min_isr = 2;
    bool acks_all = true;
    int rate = 600;  // records a second
    /// Of the load: also transactions and compacted topics; topics that come and go; nobody asks
    /// for the ends of partitions.
    bool transactions = false, churn = false, no_ends = false;
    bool imitations = false;  // values look like journal frames, record batches and index heads
    int retention = 0;        // bytes that a partition keeps; 0: all
    /// Of a cluster that the lab starts: clients log in, over TLS; key=value for every broker.
    bool secure = false;
    std::vector<std::string> options;
    /// How a deed is done to a broker that the lab did not start, for a shell: of "with kill: ssh
    /// {host} sudo pkill -KILL moldau" all after the colon, by "kill".
    std::map<std::string, std::string, std::less<>> commands;
    std::vector<Instruction> instructions;
    std::vector<Expectation> expectations;

    /// How long it takes at least.
    double seconds() const;
};

/// Reads a scenario; what is wrong is told with its line and what is possible there. See
/// docs/lab.md.
base::Result<Scenario> parse_scenario(std::string_view name, std::string_view text);

/// The ready ones, by name.
struct ReadyScenario {
    std::string_view name, text;
};
const std::vector<ReadyScenario>& ready_scenarios();

/// Measures what was expected, by what the run has; a promise that must always hold (nothing lost,
/// no other anomaly) is none of these, and needs no line.
std::vector<Expected> judge_expectations(const Scenario&, const Run&);

}  // namespace lab
