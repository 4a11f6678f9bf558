#pragma once
#include <latch>

namespace base {

/// A std::latch that the thread sanitizer understands. libstdc++ may read the counter in its own
/// code, which is not instrumented, so the sanitizer would miss that a wait has synchronized.
class Latch : public std::latch {
  public:
    using std::latch::latch;

    void wait() const {
        while (!try_wait()) std::latch::wait();
    }
    void arrive_and_wait() {
        count_down();
        wait();
    }
};

}  // namespace base
