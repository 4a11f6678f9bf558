#include "cli/lab/faults/manual_step.h"

#include <termios.h>

#include <optional>
#include <thread>

namespace lab {
namespace {

constexpr char done_key = 'd', give_up_key = 'g';

/// Reads single keys from a terminal, with echo turned off.
class Keyboard {
  public:
    explicit Keyboard(int terminal) : terminal_(terminal) {
        is_open_ = is_foreground() && ::tcgetattr(terminal_, &before_) == 0;
        if (!is_open_) return;
        termios single = before_;
        single.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
        single.c_cc[VMIN] = single.c_cc[VTIME] = 0;  // a read never blocks
        ::tcsetattr(terminal_, TCSAFLUSH, &single);
    }
    ~Keyboard() {
        if (is_open_ && is_foreground()) ::tcsetattr(terminal_, TCSAFLUSH, &before_);
    }
    Keyboard(const Keyboard&) = delete;
    Keyboard& operator=(const Keyboard&) = delete;

    bool is_open() const { return is_open_; }
    /// Returns nullopt if no key was pressed.
    std::optional<char> next() const {
        char key = 0;
        if (!is_open_ || !is_foreground() || ::read(terminal_, &key, 1) != 1) return std::nullopt;
        return key;
    }

  private:
    /// The shell stops a background job that reads from the terminal. Without a controlling shell
    /// there is no background.
    bool is_foreground() const {
        if (::isatty(terminal_) != 1) return false;
        const pid_t foreground = ::tcgetpgrp(terminal_);
        return foreground < 0 || foreground == ::getpgrp();
    }

    const int terminal_;
    bool is_open_ = false;
    termios before_{};
};

/// "Press d when it is done, or g to give up; the lab waits for 60 min."
std::string instructions_for(const ManualStep& step, bool has_keys) {
    const std::string limit = std::to_string(step.timeout.count()) + " min.";
    if (step.needs_confirmation && has_keys)
        return "Press d when it is done, or g to give up; the lab waits for " + limit;
    return "The lab goes on once it sees that, and waits for " + limit +
           (has_keys ? " Press g to give up." : "");
}

}  // namespace

base::Status request_manual_step(ManualStep step, Console& console) {
    if (step.is_done()) return base::ok();
    const Keyboard keyboard(console.keyboard);
    console.print("please " + step.description + "\n  " +
                  instructions_for(step, keyboard.is_open()));
    const auto until = std::chrono::steady_clock::now() + step.timeout;
    while (!step.is_done()) {
        const std::optional<char> key = keyboard.next();
        if (key == done_key && step.needs_confirmation) return base::ok();
        if (key == give_up_key) return base::precondition("you gave up: " + step.description);
        if (console.interrupted()) return absl::CancelledError("interrupted");
        if (std::chrono::steady_clock::now() >= until)
            return base::precondition("nobody did it within " +
                                      std::to_string(step.timeout.count()) +
                                      " min: " + step.description);
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return base::ok();
}

}  // namespace lab
