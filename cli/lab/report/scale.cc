#include "cli/lab/report/scale.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "cli/lab/report/numbers.h"

namespace lab {
namespace {

/// The smallest round tick interval that is at least `seconds`.
double round_interval(double seconds) {
    constexpr std::array intervals{0.001, 0.002, 0.005,  0.01,   0.02,   0.05,    0.1,    0.2,
                                   0.5,   1.0,   2.0,    5.0,    10.0,   30.0,    60.0,   120.0,
                                   300.0, 600.0, 1800.0, 3600.0, 7200.0, 21600.0, 86400.0};
    const auto* const found = std::ranges::lower_bound(intervals, seconds);
    return found == intervals.end() ? intervals.back() : *found;
}

/// "12.5 s", or "2:05" in a run of several minutes.
std::string tick_text(double at, double whole) {
    std::array<char, 32> out{};
    const auto seconds = std::llround(at);
    if (whole < 120) std::snprintf(out.data(), out.size(), "%.6g s", at);
    else std::snprintf(out.data(), out.size(), "%lld:%02lld", seconds / 60, seconds % 60);
    return out.data();
}

}  // namespace

Scale::Scale(const Run& run) : seconds_(std::max(run.seconds, 0.001)) {
    const auto reach = [this](double at) { seconds_ = std::max(seconds_, at); };
    for (const Step& step : run.steps) reach(std::max(step.from, step.until));
    for (const PartitionRun& partition : run.partitions)
        for (const Outage& outage : partition.outages) reach(outage.from + outage.seconds);
    if (!run.latencies.empty()) reach(run.latencies.back().until);
    constexpr double longest = 30.0 * 24 * 3600;  // a bound for damaged reports
    seconds_ = std::min(seconds_, longest);
}

std::string Scale::at(double seconds) const {
    return number_text(std::clamp(seconds / seconds_, 0.0, 1.0) * 100) + "%";
}

std::string Scale::width(double from, double until) const {
    const double begin = std::clamp(from, 0.0, seconds_), end = std::clamp(until, 0.0, seconds_);
    return number_text(std::max(end - begin, 0.0) / seconds_ * 100) + "%";
}

std::vector<Scale::Tick> Scale::ticks() const {
    const double usual = round_interval(seconds_ / 6), fine = round_interval(seconds_ / 30);
    const double finest = round_interval(seconds_ / 150);
    const auto usual_every = std::llround(usual / finest), fine_every = std::llround(fine / finest);
    std::vector<Tick> out;
    for (int64_t i = 0; static_cast<double>(i) * finest <= seconds_; ++i) {
        const double at = static_cast<double>(i) * finest;
        const int level = i % usual_every == 0 ? 0 : i % fine_every == 0 ? 1 : 2;
        out.push_back({at, level, tick_text(at, seconds_)});
    }
    return out;
}

Decades::Decades(const std::vector<Latencies>& all) {
    double min_ms = 10, max_ms_seen = 1;
    for (const Latencies& one : all) {
        if (one.p50_ms > 0) min_ms = std::min(min_ms, one.p50_ms);
        max_ms_seen = std::max({max_ms_seen, one.p99_ms, one.max_ms});
    }
    min_exponent_ = static_cast<int>(std::floor(std::log10(std::max(min_ms, 0.01))));
    max_exponent_ =
        std::max(static_cast<int>(std::ceil(std::log10(max_ms_seen))), min_exponent_ + 1);
}

double Decades::height(double ms) const {
    constexpr double margin = 6;
    const double share =
        (std::log10(std::max(ms, 1e-9)) - min_exponent_) / (max_exponent_ - min_exponent_);
    return 100 - margin - std::clamp(share, 0.0, 1.0) * (100 - 2 * margin);
}

std::vector<double> Decades::lines() const {
    std::vector<double> out;
    for (int i = min_exponent_; i <= max_exponent_; ++i) out.push_back(std::pow(10, i));
    return out;
}

}  // namespace lab
