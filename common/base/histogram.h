#pragma once
#include <cstdint>
#include <vector>

namespace base {

/// Counts of values in buckets that grow with the value, each power of two in as many parts as is
/// asked for. Holds 0 to 2^40; larger values count as the largest.
class Histogram {
  public:
    /// 2^`fraction_bits` buckets for each power of two: with 7 a percentile is right within 0.8 %,
    /// with 3 within 12.5 %.
    explicit Histogram(uint32_t fraction_bits = 7);

    void add(uint64_t value);
    /// Of as many parts.
    void add(const Histogram& other);
    /// Takes away what an earlier state of this one had; max() stays.
    void subtract(const Histogram& earlier);
    uint64_t count() const { return count_; }
    uint64_t sum() const { return sum_; }
    uint64_t max() const { return max_; }
    /// The value that `percent` of all are at or below (the upper edge of its bucket); 0 if empty.
    uint64_t percentile(double percent) const;
    /// How many are below 2^`exponent`, exactly.
    uint64_t below_power(uint32_t exponent) const;

  private:
    uint32_t fraction_bits_;
    std::vector<uint64_t> buckets_;
    uint64_t count_ = 0;
    uint64_t sum_ = 0;
    uint64_t max_ = 0;
};

}  // namespace base
