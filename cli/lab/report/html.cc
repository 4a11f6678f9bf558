#include "cli/lab/report/html.h"

#include <utility>

#include "absl/strings/str_split.h"
#include "common/base/check.h"
#include "common/base/utf8.h"

namespace lab {

Html escaped(std::string_view text) {
    Html out;
    for (const char c : base::to_utf8(text)) {
        if (c == '&') out.markup += "&amp;";
        else if (c == '<') out.markup += "&lt;";
        else if (c == '>') out.markup += "&gt;";
        else if (c == '"') out.markup += "&quot;";
        else if (c == '\'') out.markup += "&#39;";
        else if ((static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t') || c == '\x7f')
            out.markup += "\xef\xbf\xbd";
        else out.markup += c;
    }
    return out;
}

Html with_code(const std::string& text) {
    Html out;
    bool is_code = false;
    const std::vector<std::string> parts = absl::StrSplit(text, '`');
    for (const std::string& part : parts)
        out += std::exchange(is_code, !is_code) ? html("<code>{}</code>", part) : escaped(part);
    return out;
}

Html filled(std::string_view pattern, const std::vector<Html>& pieces) {
    Html out;
    for (const Html& piece : pieces) {
        const size_t place = pattern.find("{}");
        CHECK(place != std::string_view::npos);
        out.markup += pattern.substr(0, place);
        out.markup += piece.markup;
        pattern.remove_prefix(place + 2);
    }
    CHECK(pattern.find("{}") == std::string_view::npos);
    out.markup += pattern;
    return out;
}

}  // namespace lab
