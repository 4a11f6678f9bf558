#include "lab/faults/manual_step.h"

#include <termios.h>

#include <optional>
#include <thread>

namespace cli::trial {
namespace {

constexpr char done_key = 'd', give_up_key = 'g';

/// Reads single keys from a terminal, with echo turned off.
class Keyboard {
  public:
    explicit Keyboard(int terminal) : terminal_(terminal) {
        is_open_ = is_ours() && ::tcgetattr(terminal_, &before_) == 0;
        if (!is_open_) return;
        termios single = before_;
        single.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
        single.c_cc[VMIN] = single.c_cc[VTIME] = 0;  // a read never blocks
        ::tcsetattr(terminal_, TCSAFLUSH, &single);
    }
    ~Keyboard() {
        if (is_open_ && is_ours()) ::tcsetattr(terminal_, TCSAFLUSH, &before_);
    }
    Keyboard(const Keyboard&) = delete;
    Keyboard& operator=(const Keyboard&) = delete;

    bool is_open() const { return is_open_; }
    /// Returns nullopt if no key was pressed.
    std::optional<char> next() const {
        char key = 0;
        if (!is_open_ || !is_ours() || ::read(terminal_, &key, 1) != 1) return std::nullopt;
        return key;
    }

  private:
    /// The shell stops a background job that reads from the terminal. Without a controlling shell
    /// there is no background.
    bool is_ours() const {
        if (::isatty(terminal_) != 1) return false;
        const pid_t in_front = ::tcgetpgrp(terminal_);
        return in_front < 0 || in_front == ::getpgrp();
    }

    const int terminal_;
    bool is_open_ = false;
    termios before_{};
};

/// "Press d when it is done, or g to give up; the lab waits for 60 min."
std::string how_to_answer(const Errand& errand, bool has_keys) {
    const std::string limit = std::to_string(errand.patience.count()) + " min.";
    if (errand.shows_late && has_keys)
        return "Press d when it is done, or g to give up; the lab waits for " + limit;
    return "The lab goes on once it sees that, and waits for " + limit +
           (has_keys ? " Press g to give up." : "");
}

}  // namespace

base::Status ask_for(Errand errand, Talk& talk) {
    if (errand.is_done()) return base::ok();
    const Keyboard keyboard(talk.keyboard);
    talk.tell("please " + errand.what + "\n  " + how_to_answer(errand, keyboard.is_open()));
    const auto until = std::chrono::steady_clock::now() + errand.patience;
    while (!errand.is_done()) {
        const std::optional<char> key = keyboard.next();
        if (key == done_key && errand.shows_late) return base::ok();
        if (key == give_up_key) return base::precondition("you gave up: " + errand.what);
        if (talk.interrupted()) return absl::CancelledError("interrupted");
        if (std::chrono::steady_clock::now() >= until)
            return base::precondition("nobody did it within " +
                                      std::to_string(errand.patience.count()) +
                                      " min: " + errand.what);
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return base::ok();
}

}  // namespace cli::trial
