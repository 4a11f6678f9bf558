#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace lab {

/// `format` is printf's, with one conversion of a double.
std::string formatted(const char* format, double value);
/// "33.333"
inline std::string number_text(double value) { return formatted("%.3f", value); }
/// "42 ms", "0.42 s", "12.3 s", "3 min 20 s"; "–" for a negative value, which means unknown.
std::string time_text(double seconds);
/// "2.1 ms", "390 ms", "1.20 s"
std::string latency_text(double ms);
/// "14,973"
std::string count_text(uint64_t count);
/// "1 record", "14,973 records"
std::string counted_text(uint64_t count, const std::string& what);
/// "a, b or c", given "or".
std::string prose_list(const std::vector<std::string>& items, const std::string& conjunction);
/// "0, 1 and 2"
std::string listed_text(const std::vector<int32_t>& ids);

/// A gap in acknowledgements of this length is notable on any machine.
inline constexpr double always_notable_seconds = 1;
/// Shorter waits are normal for any network and disk.
inline constexpr double always_usual_seconds = 0.25;
/// The shortest notable gap, given the median gap before the first fault. On a busy machine
/// partitions pause all the time, and that noise would hide the effect of a fault.
double min_notable_seconds(double usual_seconds);

/// The smallest value that `share` of the values don't exceed; 0 if there are none.
double percentile(std::vector<double> values, double share);

}  // namespace lab
