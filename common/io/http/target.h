#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

/// Names and values, in order and with repetitions.
using QueryPairs = std::vector<std::pair<std::string, std::string>>;
/// The query of a target. Nothing if it has an invalid escape.
std::optional<QueryPairs> parse_query(std::string_view target);

/// Nothing if it is no path of a server, or has an escape that is none.
std::optional<Target> parse_target(std::string_view text);

}  // namespace http
