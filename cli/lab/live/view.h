#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace lab {

/// A snapshot of a run in progress for the live view. It is rebuilt several times a second.
struct View {
    enum class State : uint8_t {
        idle,           // nothing is sent to it
        flowing,        // records are acknowledged
        under_min_isr,  // the same, but too few replicas are in sync for the next ones
        stalled,        // records are sent, and none is acknowledged
    };
    struct Partition {
        std::string name;
        State state = State::idle;
        int32_t leader = -1;
        int32_t in_sync = 0, replicas = 0;
        double stall_seconds = 0;          // the length of the current stall
        double longest_stall_seconds = 0;  // in the whole run
    };
    std::string doing;                  // "killed broker 2; waiting until all replicas are in sync"
    double at = 0, total = 0;           // elapsed and expected seconds; total 0: unknown
    std::vector<Partition> partitions;  // always the same ones in the same order
    uint64_t acknowledged = 0, in_doubt = 0;
    double rate = 0, p99_ms = -1;  // over the last second
};

}  // namespace lab
