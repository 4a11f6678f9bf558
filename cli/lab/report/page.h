#pragma once
#include <string>
#include <string_view>

#include "cli/lab/report/html.h"
#include "cli/lab/report/run.h"

namespace lab {

/// report.html: a self-contained page, whose policy forbids loading anything else.
std::string run_page(const Run&);

/// Wraps `body` in a page with the style and script of all reports.
std::string page(std::string_view title, const Html& body);

}  // namespace lab
