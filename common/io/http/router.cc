#include "common/io/http/router.h"

#include <algorithm>
#include <array>

#include "common/base/check.h"

namespace http {

std::string_view name(Method method) {
    constexpr std::array<std::string_view, 5> names{"GET", "HEAD", "POST", "PUT", "DELETE"};
    return names.at(static_cast<size_t>(method));
}

std::optional<PathParameters> match_path(std::string_view pattern, std::string_view path) {
    const size_t open = pattern.find('{');
    if (open == std::string_view::npos)
        return pattern == path ? std::optional(PathParameters()) : std::nullopt;
    if (!path.starts_with(pattern.substr(0, open))) return std::nullopt;
    path.remove_prefix(open);

    const size_t close = pattern.find('}', open);
    CHECK(close != std::string_view::npos);
    auto parameter = pattern.substr(open + 1, close - open - 1);
    constexpr std::string_view ellipsis = "...";
    const bool any_text = parameter.ends_with(ellipsis);
    if (any_text) parameter.remove_suffix(ellipsis.size());

    const size_t max_length = any_text ? path.size() : std::min(path.find('/'), path.size());
    for (size_t length = any_text ? 0 : 1; length <= max_length; ++length) {
        auto parameters = match_path(pattern.substr(close + 1), path.substr(length));
        if (!parameters) continue;
        parameters->emplace(parameter, path.substr(0, length));
        return parameters;
    }
    return std::nullopt;
}

}  // namespace http
