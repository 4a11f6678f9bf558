#pragma once
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/io/http/server.h"

namespace broker::console {

using Json = nlohmann::ordered_json;
/// The query parameters of a URL.
using Query = std::map<std::string, std::string>;

/// Returns an empty string if the query has no such parameter.
inline std::string text_parameter(const Query& query, const char* name) {
    const auto found = query.find(name);
    return found == query.end() ? "" : found->second;
}

template <class Value>
Json or_null(const std::optional<Value>& value) {
    return value ? Json(*value) : Json();
}

/// User data may not be valid UTF-8; invalid bytes become replacement characters.
inline http::Response json_response(const Json& json, int status = 200) {
    return {status, json.dump(-1, ' ', false, Json::error_handler_t::replace), "application/json"};
}
/// `reason` is shown to the user.
inline http::Response error_response(int status, const std::string& reason) {
    return json_response({{"error", reason}}, status);
}

}  // namespace broker::console
