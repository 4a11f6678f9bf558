#include <charconv>
#include <optional>

#include "common/base/text_file.h"
#include "common/base/unicode.h"
#include "common/base/utf8.h"
#include "common/config/server_properties.h"

namespace config {

namespace {

bool blank(char c) { return c == ' ' || c == '\t' || c == '\f'; }

base::Status refused(int line, const std::string& why) {
    return base::invalid("line " + std::to_string(line) + ": " + why);
}

std::string_view without_leading_blanks(std::string_view s) {
    while (!s.empty() && blank(s.front())) s.remove_prefix(1);
    return s;
}

bool continues(std::string_view line) {
    size_t backslashes = 0;
    while (backslashes < line.size() && line[line.size() - 1 - backslashes] == '\\') ++backslashes;
    return backslashes % 2 == 1;
}

/// Takes the four hexadecimal digits after \u.
std::optional<uint32_t> take_hex(std::string_view& s) {
    if (s.size() < 4) return std::nullopt;
    uint32_t v = 0;
    if (std::from_chars(s.data(), s.data() + 4, v, 16).ptr != s.data() + 4) return std::nullopt;
    s.remove_prefix(4);
    return v;
}

/// A character written as \uXXXX, or as two of them for those beyond 16 bits.
std::optional<uint32_t> take_unicode(std::string_view& s) {
    auto high = take_hex(s);
    if (!high || *high == 0 || (*high >= 0xdc00 && *high <= 0xdfff)) return std::nullopt;
    if (*high < 0xd800 || *high > 0xdbff) return high;
    if (!s.starts_with("\\u")) return std::nullopt;
    s.remove_prefix(2);
    auto low = take_hex(s);
    if (!low || *low < 0xdc00 || *low > 0xdfff) return std::nullopt;
    return 0x10000 + ((*high - 0xd800) << 10) + (*low - 0xdc00);
}

base::Result<std::string> unescaped(std::string_view s, int line) {
    if (s.find('\0') != std::string_view::npos) return refused(line, "a NUL character");
    std::string out;
    while (!s.empty()) {
        char c = s.front();
        s.remove_prefix(1);
        if (c != '\\' || s.empty()) {
            if (c != '\\') out += c;
            continue;
        }
        char escape = s.front();
        s.remove_prefix(1);
        switch (escape) {
            case 't':
                out += '\t';
                break;
            case 'n':
                out += '\n';
                break;
            case 'r':
                out += '\r';
                break;
            case 'f':
                out += '\f';
                break;
            case 'u': {
                auto character = take_unicode(s);
                if (!character) return refused(line, "a malformed \\uXXXX");
                base::append_utf8(out, *character);
                break;
            }
            default:
                out += escape;
        }
    }
    return out;
}

/// Where the key ends: at the first '=', ':' or blank that is not escaped.
size_t key_end(std::string_view s) {
    for (size_t i = 0; i < s.size(); ++i) {
        if (s[i] == '\\') ++i;
        else if (s[i] == '=' || s[i] == ':' || blank(s[i])) return i;
    }
    return s.size();
}

}  // namespace

base::Result<std::vector<Property>> parse_properties(std::string_view file) {
    std::vector<Property> out;
    int number = 0;
    const std::string decoded = base::as_utf8(file);
    std::string_view text = decoded;
    while (!text.empty()) {
        ++number;
        auto line = without_leading_blanks(base::take_line(text));
        if (line.empty() || line.front() == '#' || line.front() == '!') continue;
        const int begin = number;
        std::string logical(line);
        while (continues(logical)) {
            logical.pop_back();
            if (text.empty()) break;
            ++number;
            logical += without_leading_blanks(base::take_line(text));
        }
        if (!base::valid_utf8(logical)) return refused(begin, "not UTF-8");
        std::string_view rest(logical);
        auto end = key_end(rest);
        ASSIGN_OR_RETURN(auto key, unescaped(rest.substr(0, end), begin));
        rest = without_leading_blanks(rest.substr(end));
        if (!rest.empty() && (rest.front() == '=' || rest.front() == ':'))
            rest = without_leading_blanks(rest.substr(1));
        ASSIGN_OR_RETURN(auto value, unescaped(rest, begin));
        if (key.empty()) return refused(begin, "a value without a key");
        out.push_back({std::move(key), std::move(value), begin});
    }
    return out;
}

}  // namespace config
