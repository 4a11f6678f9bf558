#pragma once
#include <mutex>
#include <string>

#include "lab/live/live_view.h"

namespace cli::trial {

/// The live view, for threads that share it.
class Screen {
  public:
    void show(const lab::View& view) {
        const std::lock_guard lock(mutex_);
        live_.show(view);
    }
    /// A line that stays.
    void note(const std::string& line) {
        const std::lock_guard lock(mutex_);
        live_.note(line);
    }

  private:
    std::mutex mutex_;
    LiveView live_;
};

}  // namespace cli::trial
