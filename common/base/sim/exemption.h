#pragma once
#include <cstdint>
#include <string_view>

namespace base::sim {

/// A reason to accept what an invariant would otherwise report. Define it at namespace scope:
/// run_program() and expect_each() print how often each one applied, and fail above its bound.
class Exemption {
  public:
    /// `name` follows the count, as in "3 losses of a single copy". A run of under 1,000 seeds has
    /// the bound of 1,000.
    Exemption(std::string_view name, uint64_t max_per_1000_seeds);
    ~Exemption();
    Exemption(const Exemption&) = delete;
    Exemption& operator=(const Exemption&) = delete;

    /// Call it only where the invariant is in fact violated.
    void apply() { ++count_; }

    static void reset_all();
    /// Prints a line for each exemption of the program. Returns false if one exceeds its bound.
    static bool report_all(uint64_t seeds);

  private:
    const std::string_view name_;
    const uint64_t max_per_1000_seeds_;
    uint64_t count_ = 0;
};

}  // namespace base::sim
