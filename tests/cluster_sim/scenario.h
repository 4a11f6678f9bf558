#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/time.h"

namespace cluster_sim {

struct Fault {
    enum Kind : uint8_t {
        crash,
        power_loss,
        pause,  // of the whole machine
        slow_disk,
        hung_syncs,
        hung_writes,
        // The others concern the links from the targets to `peers`.
        cut,
        large_packets_lost,
        limited_rate,
        lossy,
    };
    /// As a target, it stands for the active controller at the fault's start.
    static constexpr int kActiveController = -1;

    Kind kind = crash;
    std::vector<int> targets;
    base::InstantMs start_ms = 0;  // after the cluster has begun to serve
    base::InstantMs length_ms = 0;
    /// Milliseconds of a sync, bytes a second, or the percentage of lost packets.
    int64_t amount = 0;
    /// The fault comes and goes in this rhythm. With 0 it is there all the time.
    base::InstantMs on_ms = 0, off_ms = 0;
    std::vector<int> peers = {};  // empty: all other machines

    bool is_of_links() const { return kind >= cut; }
    bool lasts_at(base::InstantMs ms) const { return ms >= start_ms && ms < start_ms + length_ms; }
    bool is_on_at(base::InstantMs ms) const {
        return lasts_at(ms) && (on_ms == 0 || (ms - start_ms) % (on_ms + off_ms) < on_ms);
    }
};

std::string describe(const Fault&);

/// A topic of one partition.
struct Topic {
    std::vector<int> replicas;
    int min_isr = 2;
    bool is_tiered = false;  // only its active segment stays on disk
};

/// A cluster and what happens to it. Brokers have the ids from 0 on.
struct Scenario {
    int brokers = 3;
    std::vector<int> voters = {0, 1, 2};  // ids above the brokers' are dedicated controllers
    std::vector<Topic> topics = {{{0, 1, 2}}, {{1, 2, 0}}, {{2, 0, 1}}};
    std::vector<Fault> faults = {};
    /// Each fault hits all brokers alike and kills none, so no other leader would do better.
    bool is_shared_by_all = false;

    int machines() const;
    base::InstantMs faults_end_ms() const;
};

std::string describe(const Scenario&);
Scenario draw_scenario(uint64_t seed);

}  // namespace cluster_sim
