#pragma once
#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "io/http/server.h"

namespace broker::console {

using Json = nlohmann::ordered_json;
/// What stands behind the ? of an address.
using Query = std::map<std::string, std::string>;

/// Empty if the query has no such parameter.
inline std::string text_in(const Query& query, const char* name) {
    const auto found = query.find(name);
    return found == query.end() ? "" : found->second;
}

/// What users have written may be no UTF-8, and is shown with replacement characters.
inline http::Response answer(const Json& json, int status = 200) {
    return {status, json.dump(-1, ' ', false, Json::error_handler_t::replace), "application/json"};
}
/// `why` is a sentence for people.
inline http::Response refusal(int status, const std::string& why) {
    return answer({{"error", why}}, status);
}

}  // namespace broker::console
