#pragma once
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/base/status.h"

namespace broker::console {

/// The JSON object of a POST. Errors are kInvalidArgument, and name the field.
class Body {
  public:
    static base::Result<Body> parse(const std::string& posted);

    /// Returns a required, non-empty string.
    base::Result<std::string> text(const char* name) const;
    /// Returns an integer from `min` to `max`, or nullopt if the field is absent or null.
    base::Result<std::optional<int64_t>> integer(const char* name, int64_t min = 0,
                                                 int64_t max = INT64_MAX) const;
    const nlohmann::json& json() const { return json_; }

  private:
    Body() = default;

    nlohmann::json json_;
};

/// Like Body::integer, for an object nested in a body.
base::Result<std::optional<int64_t>> integer_field(const nlohmann::json& object, const char* name,
                                                   int64_t min = 0, int64_t max = INT64_MAX);

}  // namespace broker::console
