#pragma once
#include "lab/report/html.h"
#include "lab/report/run.h"

namespace lab {

// The parts of a report, in their order. One that has nothing to say is empty.

/// What came of it in a sentence, and the figures that matter most.
Html verdict_section(const Run&);
/// The set-up, the faults and their effects, in words.
Html summary_section(const Run&);
/// What was done, and what it did to each partition.
Html timeline_section(const Run&, std::string_view heading = "What happened");
/// Each broken promise with its records.
Html anomalies_section(const Run&);
Html expectations_section(const Run&);
/// Latencies before, during and after each fault.
Html faults_section(const Run&);
Html partitions_section(const Run&);
/// How to run it again, and on what it ran.
Html repeat_section(const Run&);

}  // namespace lab
