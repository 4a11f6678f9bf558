#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "cli/lab/live/view.h"

namespace lab {

/// The history of each partition's state in a run.
class Strips {
  public:
    void add(const View&);
    /// The worst state that the partition was in at some time in [from, until) seconds.
    View::State worst(size_t partition, double from, double until) const;

  private:
    struct Change {
        double at = 0;
        View::State state = View::State::idle;
    };
    std::vector<std::vector<Change>> partitions_;
};

struct Viewport {
    size_t width = 80, height = 24;
    bool colour = false;
};

/// The lines that show a run on a terminal. They fit its width, and are fewer than its height.
std::vector<std::string> picture(const View&, const Strips&, const Viewport&);

/// Describes the changes since the previous view, for output that can't be redrawn: "10.2 s: lab-1
/// and lab-3 stand still".
std::vector<std::string> changes(const View& before, const View& now);

}  // namespace lab
