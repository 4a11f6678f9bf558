#pragma once
#include "cli/lab/report/html.h"
#include "cli/lab/report/run.h"

namespace lab {

// The sections of a report, in order. A section without content is empty.

/// The result in one sentence, and the key numbers.
Html verdict_section(const Run&);
/// The set-up, the faults and their effects, in words.
Html program_section(const Run&);
Html summary_section(const Run&);
/// The steps, and their effect on each partition.
Html timeline_section(const Run&, std::string_view heading = "What happened");
/// Each broken promise with its records.
Html anomalies_section(const Run&);
Html expectations_section(const Run&);
/// The longest wait and the errors of each kind of client.
Html clients_section(const Run&);
/// Latencies before, during and after each fault.
Html faults_section(const Run&);
Html partitions_section(const Run&);
/// How to repeat the run, and what it ran on.
Html repeat_section(const Run&);

}  // namespace lab
