#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace lab {

/// What can be seen of a run while it goes on, for a live view of it. Made anew a few times a
/// second.
struct View {
    enum class State : uint8_t {
        idle,           // nothing is sent to it
        flowing,        // records are acknowledged
        under_min_isr,  // the same, with too few replicas in sync for the next
        still,          // something is sent, and nothing is acknowledged
    };
    struct Partition {
        std::string name;
        State state = State::idle;
        int32_t leader = -1;
        int32_t in_sync = 0, replicas = 0;
        double still_seconds = 0;          // how long it stands still by now
        double longest_still_seconds = 0;  // in the whole run
    };
    std::string doing;         // "killed broker 2; waiting until all replicas are in sync"
    double at = 0, total = 0;  // seconds of the run, and what it will take; total 0: not known
    std::vector<Partition> partitions;  // always the same ones in the same order
    uint64_t acknowledged = 0, in_doubt = 0;
    double rate = 0, p99_ms = -1;  // of the last second
};

}  // namespace lab
