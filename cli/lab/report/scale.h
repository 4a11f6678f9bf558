#pragma once
#include <string>
#include <vector>

#include "cli/lab/report/run.h"

namespace lab {

/// Maps the times of a run to positions on the time axis, in percent of its width.
class Scale {
  public:
    explicit Scale(const Run&);

    double seconds() const { return seconds_; }
    /// "33.333%"
    std::string at(double seconds) const;
    std::string width(double from, double until) const;

    struct Tick {
        double at = 0;
        int level = 0;  // 0: always shown; 1 and 2: only when zoomed in far enough
        std::string text;
    };
    std::vector<Tick> ticks() const;

  private:
    double seconds_ = 1;
};

/// Heights on a logarithmic scale of whole decades, in percent from the top.
class Decades {
  public:
    explicit Decades(const std::vector<Latencies>&);

    double height(double ms) const;
    /// 1, 10, 100: each power of ten, in ms.
    std::vector<double> lines() const;

  private:
    int min_exponent_ = 0, max_exponent_ = 1;  // exponents
};

}  // namespace lab
