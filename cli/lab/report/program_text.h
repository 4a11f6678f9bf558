#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "cli/lab/report/run.h"

// The sentences that the reports of `moldau lab test` share.
namespace lab {

inline bool has_program(const Run& run) { return !run.program.command.empty(); }

/// The verdict on the program, if it has findings or has kept its promises.
std::string program_headline(const Run&);
/// "12 records are missing after `kill the program`"
std::string finding_text(const ProgramFinding&);
/// "key 7, 9, 12 and 40 more"
std::string finding_records_text(const ProgramRun&, const ProgramFinding&, size_t max_records);
/// Names the records that the verdict does not cover, and the restarts that the program needed.
std::vector<std::string> program_notes(const ProgramRun&);

}  // namespace lab
