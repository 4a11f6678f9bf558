#pragma once
#include <string>
#include <vector>

#include "cli/lab/report/run.h"

namespace lab {

/// One metric of two runs.
struct Comparison {
    std::string label;
    bool is_time = false;   // in seconds; otherwise a count
    double a = -1, b = -1;  // -1: unknown
    bool more_is_better = false;

    std::string text(double value) const;
    /// Whether `value`, one of the two, is clearly better than `other`.
    bool better(double value, double other) const;
};

/// Losses, outages, latencies and recovery, for the whole runs and for each fault that both had.
std::vector<Comparison> compare(const Run& a, const Run& b);

/// The same as a page like report.html, with both timelines.
std::string compare_page(const Run& a, const Run& b);

}  // namespace lab
