#pragma once
#include <string>

#include "cli/lab/report/run.h"

namespace lab {

/// junit.xml: a test case for the promises that always hold, and one for each expectation.
std::string run_junit(const Run&);

}  // namespace lab
