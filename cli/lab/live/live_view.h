#pragma once
#include <cstddef>
#include <mutex>
#include <string>

#include "cli/lab/live/picture.h"
#include "cli/lab/live/view.h"

namespace lab {

/// Shows a run in progress on standard error. A terminal gets a picture that is redrawn in place;
/// other outputs get a line for each change. Thread-safe.
class LiveView {
  public:
    LiveView();

    void show(const View&);
    /// Prints a permanent line above the picture.
    void note(const std::string& line);

  private:
    void draw(const std::string& above);

    bool terminal_ = false, colour_ = false;
    std::mutex mutex_;  // guards the members below
    Strips strips_;
    View last_;
    std::vector<std::string> drawn_;  // the lines above the cursor
};

}  // namespace lab
