#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/ids.h"

namespace lab {

/// All that a run of the lab did and saw: what report.json has and report.html shows. Times are
/// seconds since the load began, on a monotonic clock; -1: it has not come about.

/// Something that was done to the cluster, or waited for.
struct Step {
    enum class Kind : uint8_t { load, fault, heal, wait };
    Kind kind = Kind::load;
    std::string text;              // as the scenario has it: "kill leader of lab-0"
    std::string detail;            // what that came to: "broker 2, which led 3 partitions"
    std::vector<int32_t> brokers;  // that it was done to
    double from = 0, until = -1;
    double healed = -1;  // of a fault: when its cause was gone, or its brokers were started
    double back = -1;    // of a fault that ended brokers: when they served again
};

/// Who leads a partition and who is in sync, from a moment on, as its brokers told clients.
struct Leadership {
    double at = 0;
    int32_t leader = -1;  // -1: nobody
    int32_t epoch = -1;
    std::vector<int32_t> isr;
};

/// Of an outage, as attribute_outages() infers it.
enum class Cause : uint8_t {
    unknown,
    fault,          // of the scenario
    leader_change,  // without a fault, as to the preferred replica
    machine,        // that of the lab was overloaded
    jitter,         // no longer than is usual in this run
};

/// A time without any acknowledgement, though something was sent.
struct Outage {
    double from = 0, seconds = 0;
    Cause cause = Cause::unknown;
};

struct PartitionRun {
    std::string name;  // "lab-3"
    uint64_t sent = 0, acknowledged = 0, refused = 0, in_doubt = 0, read = 0;
    int32_t min_isr = 1;
    std::vector<int32_t> replicas;
    std::vector<Leadership> leaderships;  // in order; the first from 0 on
    std::vector<Outage> outages;          // of 50 ms and more, in order
};

/// How long acknowledgements took that came within some time. Without any, all latencies are -1.
struct Latencies {
    double from = 0, until = 0;
    uint64_t acknowledged = 0, failed = 0;
    double p50_ms = -1, p99_ms = -1, max_ms = -1;
};

/// The same before, during and after a fault.
struct Around {
    std::string fault;  // Step::text
    Latencies before, during, after;
    double longest_outage_seconds = 0;  // of any partition, during it; pauses aside
    double recovered_seconds = -1;      // from the heal until all replicas were in sync
    double start_seconds = -1;          // of that, until its brokers served; 0: others started them
};

/// A broken promise, with the record concerned.
struct Broken {
    std::string anomaly, meaning;  // "lost"; anomaly_names
    std::string partition;
    base::Offset offset = -1;  // -1: not known
    std::string record;        // "value 17 of producer-2"; empty: none
    double at = -1;
    std::string detail;
};

/// "expect gap p99 < 1s", and what came of it.
struct Expected {
    std::string text;
    std::string measured;  // "0.42 s"
    bool met = false;
};

struct BrokerRun {
    int32_t id = 0;
    std::string address, rack;
};

struct Interval {
    double from = 0, until = 0;
};

/// The machine that the lab, its clients and any local brokers ran on.
struct Machine {
    uint32_t cores = 0;
    double cpu_busy = -1;               // the mean of the run, from 0 to 1
    std::vector<Interval> saturated{};  // all cores were busy
    std::vector<Interval> frozen{};     // the lab itself did not get to run
};

/// Of the producers and their topic.
struct Setup {
    std::string acks;   // "all" or "1"; empty in reports of older releases
    uint64_t rate = 0;  // records a second
    std::string client;
    std::map<std::string, std::string> topic_configs{};  // those that risky_settings() reads
};

/// A setting under which acknowledged records may be lost.
struct RiskySetting {
    std::string setting;  // "acks=1"
    std::string explanation;
};

enum class Verdict : uint8_t {
    kept,     // exit code 0
    broken,   // 1: a promise of the cluster's
    invalid,  // 2: the run says nothing, for `why`
    missed,   // 3: an expectation
};

struct Run {
    std::string scenario;  // its name
    std::string text;      // the whole scenario as it was read
    std::string
        command;  // that repeats the run: "moldau lab run --scenario leader-killed --seed 7"
    std::string cluster;  // "three local brokers, Moldau 0.1.0"
    std::string began;    // wall clock, "2026-12-21T05:50:00Z"
    uint64_t seed = 0;
    double seconds = 0;  // of load
    Verdict verdict = Verdict::invalid;
    std::string why;  // one sentence
    std::vector<BrokerRun> brokers;
    std::vector<Step> steps;
    std::vector<PartitionRun> partitions;
    std::vector<Latencies> latencies;  // a row every `slice_seconds`
    Latencies whole;                   // the same of the whole load
    double slice_seconds = 0.25;
    std::vector<Around> faults;
    std::vector<Expected> expectations;
    std::vector<Broken> anomalies;  // the first of each kind
    uint64_t anomaly_count = 0;     // all
    int64_t lost = 0;  // of them: acknowledged, and not there in the end; -1: not all was read
    uint64_t committed = 0;  // transactions
    Setup setup;
    Machine machine;
    std::vector<RiskySetting> risky_settings;  // only if records were lost
};

}  // namespace lab
