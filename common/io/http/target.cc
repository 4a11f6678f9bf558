#include "common/io/http/target.h"

#include <algorithm>
#include <charconv>

namespace http {

std::optional<std::string> percent_decode(std::string_view text, bool plus_is_blank) {
    std::string out;
    for (size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '+' && plus_is_blank) {
            out += ' ';
        } else if (text[i] != '%') {
            out += text[i];
        } else {
            const auto digits = text.substr(i + 1, 2);
            unsigned value = 0;
            const auto [end, error] =
                std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
            const bool whole = digits.size() == 2 && end == digits.data() + digits.size();
            if (error != std::errc{} || !whole) return std::nullopt;
            out += static_cast<char>(value);
            i += 2;
        }
    }
    return out;
}

std::optional<QueryPairs> parse_query(std::string_view target) {
    target = target.substr(0, target.find('#'));
    const size_t mark = target.find('?');
    auto rest = mark == std::string_view::npos ? std::string_view() : target.substr(mark + 1);
    QueryPairs pairs;
    while (!rest.empty()) {
        const auto pair = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(pair.size() + 1, rest.size()));
        const size_t equals = std::min(pair.find('='), pair.size());
        auto name = percent_decode(pair.substr(0, equals), true);
        auto value = percent_decode(pair.substr(std::min(equals + 1, pair.size())), true);
        if (!name || !value) return std::nullopt;
        if (!name->empty()) pairs.emplace_back(*std::move(name), *std::move(value));
    }
    return pairs;
}

std::optional<Target> parse_target(std::string_view text) {
    if (!text.starts_with('/')) return std::nullopt;
    auto path = percent_decode(text.substr(0, text.find_first_of("?#")), false);
    auto pairs = parse_query(text);
    if (!path || !pairs) return std::nullopt;
    Target out;
    out.path = *std::move(path);
    for (auto& [name, value] : *pairs) out.query[std::move(name)] = std::move(value);
    return out;
}

}  // namespace http
