#include "cli/lab/live/live_view.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdio>

#include "cli/terminal/output.h"

namespace lab {
namespace {

Viewport viewport_of(int descriptor) {
    Viewport out;
    winsize size{};
    if (ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0) {
        out.width = size.ws_col;
        out.height = size.ws_row;
    }
    return out;
}

void put(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stderr);
    std::fflush(stderr);
}

}  // namespace

LiveView::LiveView()
    : terminal_(isatty(STDERR_FILENO) == 1), colour_(cli::has_colour(STDERR_FILENO)) {}

void LiveView::show(const View& view) {
    const std::lock_guard lock(mutex_);
    if (!terminal_) {
        for (const std::string& line : changes(last_, view)) put(line + "\n");
        last_ = view;
        return;
    }
    strips_.add(view);
    last_ = view;
    draw("");
}

void LiveView::note(const std::string& line) {
    const std::lock_guard lock(mutex_);
    if (terminal_) draw(line + "\n");
    else put(line + "\n");
}

/// Uses a single write to avoid flicker.
void LiveView::draw(const std::string& above) {
    Viewport viewport = viewport_of(STDERR_FILENO);
    viewport.colour = colour_;
    auto lines = last_.doing.empty() && last_.partitions.empty()
                     ? std::vector<std::string>{}
                     : picture(last_, strips_, viewport);
    if (above.empty() && lines == drawn_) return;
    std::string out;
    if (!drawn_.empty()) out = "\033[" + std::to_string(drawn_.size()) + "A";
    if (!above.empty()) out += "\033[J" + above;
    for (const std::string& line : lines) out += line + "\033[K\n";
    put(out + "\033[J");
    drawn_ = std::move(lines);
}

}  // namespace lab
