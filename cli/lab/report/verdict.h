#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "cli/lab/report/run.h"

namespace lab {

/// The result of a run in one sentence: "Nothing was lost: all 14,973 acknowledged records are
/// there, and no partition stood still for longer than 0.42 s."
std::string headline(const Run&);
/// "every promise kept"
std::string_view verdict_text(Verdict);
/// "lost: lab-1, offset 17, value 4 of producer-1, at 3.10 s: nothing is there"
std::string sentence(const Violation&);

uint64_t acknowledged(const Run&);
/// The longest outage of any partition after start-up. `partition` is null if none stalled.
struct LongestOutage {
    const PartitionRun* partition = nullptr;
    Outage outage;
};
LongestOutage longest_outage(const Run&);
/// The outage has length 0 if the partition never stalled.
Outage longest_outage(const PartitionRun&);

}  // namespace lab
