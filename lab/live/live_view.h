#pragma once
#include <cstddef>
#include <string>

#include "lab/live/picture.h"
#include "lab/live/view.h"

namespace cli {

/// Shows a run of the lab while it goes on, on standard error: on a terminal a picture that is
/// drawn again in place, elsewhere a line whenever something has changed.
class LiveView {
  public:
    LiveView();

    void show(const lab::View&);
    /// A line that stays, above the picture.
    void note(const std::string& line);

  private:
    void draw(const std::string& above);

    bool terminal_ = false, colour_ = false;
    Strips strips_;
    lab::View last_;
    std::vector<std::string> drawn_;  // above the cursor
};

}  // namespace cli
