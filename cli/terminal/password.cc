#include "cli/terminal/password.h"

#include <termios.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "common/base/text_file.h"

namespace cli {
namespace {

/// Disables terminal echo for its lifetime.
class EchoGuard {
  public:
    EchoGuard() {
        tcgetattr(STDIN_FILENO, &saved_);
        termios silent = saved_;
        silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    }
    ~EchoGuard() { tcsetattr(STDIN_FILENO, TCSAFLUSH, &saved_); }
    EchoGuard(const EchoGuard&) = delete;
    EchoGuard& operator=(const EchoGuard&) = delete;

  private:
    termios saved_{};
};

std::string prompt_without_echo(const std::string& prompt) {
    std::fprintf(stderr, "%s: ", prompt.c_str());
    std::string line;
    {
        const EchoGuard guard;
        std::getline(std::cin, line);
    }
    std::fputc('\n', stderr);
    return line;
}

}  // namespace

base::Result<std::string> read_password(const std::string& file, const std::string& prompt) {
    std::string out;
    if (!file.empty()) {
        ASSIGN_OR_RETURN(out, base::read_first_line(file));
    } else if (isatty(STDIN_FILENO) == 1) {
        out = prompt_without_echo(prompt);
        if (prompt_without_echo("The same again") != out)
            return base::invalid("the two passwords differ; nothing was changed");
    } else {
        ASSIGN_OR_RETURN(out, base::read_first_line(std::cin, "standard input"));
    }
    if (out.empty()) return base::invalid("the password is empty");
    return out;
}

}  // namespace cli
