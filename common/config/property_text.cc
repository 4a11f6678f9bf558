#include "common/config/property_text.h"

namespace config {

namespace {

/// `special` are the characters that would end a key.
std::string escape_property(std::string_view text, std::string_view special = "") {
    std::string out;
    for (const char c : text) {
        const bool first_blank = out.empty() && (c == ' ' || c == '\t' || c == '\f');
        if (c == '\n') out += "\\n";
        else if (c == '\r') out += "\\r";
        else if (c == '\\' || first_blank || special.find(c) != std::string_view::npos)
            out.append({'\\', c});
        else out += c;
    }
    return out;
}

}  // namespace

std::string property_line(std::string_view key, std::string_view value) {
    return escape_property(key, " \t\f=:#!") + "=" + escape_property(value) + "\n";
}

}  // namespace config
