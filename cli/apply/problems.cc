#include "cli/apply/problems.h"

#include <algorithm>

#include "cli/terminal/output.h"

namespace cli::apply {

void Problems::add(const std::string& source, const std::string& text) {
    std::string line = source.empty() ? text : source + ": " + text;
    // A mistake in an anchor recurs with each alias.
    if (lines.empty() || lines.back() != line) lines.push_back(std::move(line));
}

bool Problems::check(const std::string& source, const base::Status& status) {
    if (!status.ok()) add(source, base::message(status));
    return status.ok();
}

base::Status Problems::status() const {
    constexpr size_t max_listed = 50;
    if (lines.empty()) return base::ok();
    std::string text = "found " + counted(std::ssize(lines), "problem") + "; nothing was changed";
    for (size_t i = 0; i < std::min(lines.size(), max_listed); ++i) text += "\n" + lines[i];
    return base::invalid(lines.size() > max_listed ? text + "\n..." : text);
}

}  // namespace cli::apply
