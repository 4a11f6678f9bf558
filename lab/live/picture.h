#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "lab/live/view.h"

namespace cli {

/// How each partition of a run fared so far.
class Strips {
  public:
    void add(const lab::View&);
    /// The worst state that the partition was in at some time in [from, until) seconds.
    lab::View::State worst(size_t partition, double from, double until) const;

  private:
    struct Change {
        double at = 0;
        lab::View::State state = lab::View::State::idle;
    };
    std::vector<std::vector<Change>> partitions_;
};

struct Screen {
    size_t width = 80, height = 24;
    bool colour = false;
};

/// The lines that show a run on a terminal, none wider than it, and fewer than it is high.
std::vector<std::string> picture(const lab::View&, const Strips&, const Screen&);

/// What is new since the view before, for where nothing can be drawn again: "10.2 s: lab-1 and
/// lab-3 stand still".
std::vector<std::string> changes(const lab::View& before, const lab::View& now);

}  // namespace cli
