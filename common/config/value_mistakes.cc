#include "common/config/value_mistakes.h"

#include <algorithm>

namespace config {

namespace {

bool is_quote(char c) { return c == '"' || c == '\''; }

bool is_word_start(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }

bool is_key_char(char c) {
    return is_word_start(c) || (c >= '0' && c <= '9') || c == '.' || c == '-';
}

/// The first shell variable, such as "$HOME", "${HOME}" or "$(hostname)"; empty if there is none.
std::string_view shell_variable_in(std::string_view text) {
    for (size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 1)) {
        const char next = at + 1 < text.size() ? text[at + 1] : ' ';
        if (next == '{' || next == '(') {
            const auto close = text.find(next == '{' ? '}' : ')', at);
            return text.substr(at, close == std::string_view::npos ? close : close + 1 - at);
        }
        if (!is_word_start(next)) continue;
        const auto end =
            std::find_if(text.begin() + static_cast<long>(at) + 1, text.end(),
                         [](char c) { return !is_word_start(c) && (c < '0' || c > '9'); });
        return text.substr(at, static_cast<size_t>(end - text.begin()) - at);
    }
    return {};
}

/// The first text enclosed by the delimiters, including them; empty if there is none.
std::string_view enclosed_text(std::string_view text, std::string_view open,
                               std::string_view close) {
    const auto from = text.find(open);
    if (from == std::string_view::npos) return {};
    const auto to = text.find(close, from);
    if (to == std::string_view::npos) return {};
    return text.substr(from, to + close.size() - from);
}

}  // namespace

std::string value_mistake(std::string_view value) {
    if (!value.empty() && (is_quote(value.front()) || is_quote(value.back())))
        return "the quotes are part of the value; leave them out";
    if (const auto name = shell_variable_in(value); !name.empty())
        return std::string(name) + " is for a shell to fill in; write what it stands for";
    if (const auto name = enclosed_text(value, "{{", "}}"); !name.empty())
        return std::string(name) + " is a template that nothing has filled in";
    if (const auto name = enclosed_text(value, "<", ">"); !name.empty())
        return std::string(name) + " is a placeholder; write what it stands for";
    return "";
}

std::string path_mistake(std::string_view path) {
    if (auto mistake = value_mistake(path); !mistake.empty()) return mistake;
    if (path.starts_with('~')) return "~ is for a shell to fill in; write the whole path";
    if (const auto scheme = path.find("://"); scheme != std::string_view::npos)
        return "it must be a path alone, without " + std::string(path.substr(0, scheme + 3));
    if (path.starts_with('{'))
        return "nothing is filled in here; write the whole path, the same on every node";
    return "";
}

std::string printable_key(std::string_view key) {
    constexpr size_t kMaxKeyLength = 200;
    const bool name =
        key.find('.') != std::string_view::npos && std::ranges::all_of(key, is_key_char);
    return name ? std::string(key.substr(0, kMaxKeyLength))
                : "(hidden, as it may be part of a secret)";
}

}  // namespace config
