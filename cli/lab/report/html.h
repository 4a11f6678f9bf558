#pragma once
#include <concepts>
#include <string>
#include <string_view>
#include <vector>

namespace lab {

/// Markup. Text enters it only escaped, so a topic name can't inject HTML.
struct Html {
    std::string markup;

    Html& operator+=(const Html& more) {
        markup += more.markup;
        return *this;
    }
    friend Html operator+(Html one, const Html& more) {
        one += more;
        return one;
    }
};

/// Escapes text for elements and quoted attributes of HTML and XML. Invalid UTF-8 and control
/// characters, which XML can't represent, become U+FFFD.
Html escaped(std::string_view text);

/// The same, with the parts between backticks as code.
Html with_code(const std::string& text);

inline const Html& as_html(const Html& markup) { return markup; }
inline Html as_html(std::string_view text) { return escaped(text); }
template <std::integral Number>
Html as_html(Number number) {
    return {std::to_string(number)};
}

/// The pattern with each {} replaced by the next piece.
Html filled(std::string_view pattern, const std::vector<Html>& pieces);
/// The same with text, which is escaped, numbers and markup. The pattern is a literal.
template <class... Values>
Html html(std::string_view pattern, const Values&... values) {
    return filled(pattern, {as_html(values)...});
}

}  // namespace lab
