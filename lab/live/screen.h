#pragma once
#include <mutex>
#include <string>

#include "lab/live/live_view.h"

namespace lab {

/// A thread-safe LiveView.
class Screen {
  public:
    void show(const View& view) {
        const std::lock_guard lock(mutex_);
        live_.show(view);
    }
    /// Prints a permanent line.
    void note(const std::string& line) {
        const std::lock_guard lock(mutex_);
        live_.note(line);
    }

  private:
    std::mutex mutex_;
    LiveView live_;
};

}  // namespace lab
