#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace lab {

/// "42 ms", "0.42 s", "12.3 s", "3 min 20 s"; "–" if it is less than 0, which means not known.
std::string time_text(double seconds);
/// "2.1 ms", "390 ms", "1.20 s"
std::string latency_text(double ms);
/// "14,973"
std::string count_text(uint64_t count);
/// "1 record", "14,973 records"
std::string counted_text(uint64_t count, const std::string& what);
/// "0, 1 and 2"
std::string listed_text(const std::vector<int32_t>& ids);

/// A time without acknowledgements that is as long stands out anywhere.
inline constexpr double always_notable_seconds = 1;
/// Shorter waits are those of any network and disk.
inline constexpr double always_usual_seconds = 0.25;
/// From how long on one stands out, by the median of those before the first fault: on a busy
/// machine partitions pause all the time, and what a fault does would be lost among that.
double least_notable_seconds(double usual_seconds);

/// Of the values the least that `share` of them don't exceed; 0 if there are none.
double percentile(std::vector<double> values, double share);

}  // namespace lab
