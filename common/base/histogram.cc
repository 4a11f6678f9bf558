#include "common/base/histogram.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "common/base/check.h"

namespace base {
namespace {

constexpr uint32_t value_bits = 40;
constexpr uint64_t value_max = (uint64_t{1} << value_bits) - 1;

/// Values below twice the number of parts have buckets of their own; above, the top bits choose.
size_t bucket_of(uint64_t value, uint32_t fraction_bits) {
    const auto width = static_cast<uint32_t>(std::bit_width(value));
    if (width <= fraction_bits + 1) return value;
    const uint32_t shift = width - fraction_bits - 1;
    return (uint64_t{shift} << fraction_bits) + (value >> shift);
}

uint64_t upper_edge(size_t bucket, uint32_t fraction_bits) {
    if (bucket < (size_t{2} << fraction_bits)) return bucket;
    const uint64_t shift = (bucket >> fraction_bits) - 1;
    const uint64_t top = bucket - (shift << fraction_bits);
    return ((top + 1) << shift) - 1;
}

}  // namespace

Histogram::Histogram(uint32_t fraction_bits)
    : fraction_bits_(fraction_bits), buckets_(bucket_of(value_max, fraction_bits) + 1) {}

void Histogram::add(uint64_t value) {
    ++buckets_[bucket_of(std::min(value, value_max), fraction_bits_)];
    ++count_;
    sum_ += value;
    max_ = std::max(max_, value);
}

void Histogram::add(const Histogram& other) {
    CHECK(buckets_.size() == other.buckets_.size());
    for (size_t i = 0; i < buckets_.size(); ++i) buckets_[i] += other.buckets_[i];
    count_ += other.count_;
    sum_ += other.sum_;
    max_ = std::max(max_, other.max_);
}

void Histogram::subtract(const Histogram& earlier) {
    CHECK(buckets_.size() == earlier.buckets_.size());
    for (size_t i = 0; i < buckets_.size(); ++i) buckets_[i] -= earlier.buckets_[i];
    count_ -= earlier.count_;
    sum_ -= earlier.sum_;
}

uint64_t Histogram::percentile(double percent) const {
    if (count_ == 0) return 0;
    const auto rank = static_cast<uint64_t>(
        std::max(1.0, std::ceil(percent / 100 * static_cast<double>(count_))));
    uint64_t seen = 0;
    for (size_t i = 0; i < buckets_.size(); ++i) {
        seen += buckets_[i];
        if (seen >= rank) return std::min(upper_edge(i, fraction_bits_), max_);
    }
    return max_;
}

uint64_t Histogram::below_power(uint32_t exponent) const {
    CHECK(exponent < value_bits);
    uint64_t seen = 0;
    const size_t end = bucket_of(uint64_t{1} << exponent, fraction_bits_);
    for (size_t i = 0; i < end; ++i) seen += buckets_[i];
    return seen;
}

}  // namespace base
