#include "cli/schemas/diff_view.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "cli/terminal/output.h"

namespace cli {

void print_changed_lines(const std::vector<registry::remote::DiffLine>& lines, const char* indent) {
    constexpr size_t context = 3;
    const auto is_change = [](const registry::remote::DiffLine& line) { return line.mark != ' '; };
    bool in_gap = false;
    for (size_t i = 0; i < lines.size(); ++i) {
        const auto first = lines.begin() + static_cast<ptrdiff_t>(i - std::min(i, context));
        const auto end =
            lines.begin() + static_cast<ptrdiff_t>(std::min(lines.size(), i + context + 1));
        const bool is_near = std::any_of(first, end, is_change);
        if (!is_near && !in_gap) std::printf("%s...\n", indent);
        in_gap = !is_near;
        if (in_gap) continue;
        std::string text = lines[i].mark + displayable(lines[i].text);
        if (is_change(lines[i]))
            text =
                coloured(text, lines[i].mark == '+' ? Colour::green : Colour::red, STDOUT_FILENO);
        std::printf("%s%s\n", indent, text.c_str());
    }
}

}  // namespace cli
