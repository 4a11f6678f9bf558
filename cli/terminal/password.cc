#include "cli/terminal/password.h"

#include <termios.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "base/text_file.h"

namespace cli {
namespace {

/// The terminal does not show what is typed.
class Silence {
  public:
    Silence() {
        tcgetattr(STDIN_FILENO, &before_);
        termios silent = before_;
        silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    }
    ~Silence() { tcsetattr(STDIN_FILENO, TCSAFLUSH, &before_); }
    Silence(const Silence&) = delete;
    Silence& operator=(const Silence&) = delete;

  private:
    termios before_{};
};

std::string ask(const std::string& prompt) {
    std::fprintf(stderr, "%s: ", prompt.c_str());
    std::string line;
    {
        const Silence silence;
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
        out = ask(prompt);
        if (ask("The same again") != out)
            return base::invalid("the two passwords differ; nothing was changed");
    } else {
        ASSIGN_OR_RETURN(out, base::read_first_line(std::cin, "standard input"));
    }
    if (out.empty()) return base::invalid("the password is empty");
    return out;
}

}  // namespace cli
