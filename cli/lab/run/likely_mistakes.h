#pragma once
#include <span>
#include <string>

#include "cli/lab/checker/output_checks.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {

/// The mistake of a program that most often causes this anomaly after these faults, and its remedy.
std::string likely_mistake(OutputAnomaly, std::span<const Instruction> faults);

}  // namespace lab
