#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace http {

/// The values of the parameters in a route's pattern, by name.
using PathParameters = std::map<std::string, std::string>;

/// What a request asks for, decoded: "/v1/partitions?topic=a%20b".
struct Target {
    std::string path;
    std::map<std::string, std::string> query;  // of a name that stands twice the last value
    PathParameters parameters = {};            // empty until the request is routed

    bool operator==(const Target&) const = default;
};

/// Nothing if `text` has an invalid escape. In a query, `+` stands for a blank.
std::optional<std::string> percent_decode(std::string_view text, bool plus_is_blank = false);

/// Nothing if it is no path of a server, or has an escape that is none.
std::optional<Target> parse_target(std::string_view text);

}  // namespace http
