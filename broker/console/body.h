#pragma once
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "base/status.h"

namespace broker::console {

/// The JSON object of a POST. Errors are kInvalidArgument, and name the field.
class Body {
  public:
    static base::Result<Body> parse(const std::string& posted);

    /// A string that is not empty.
    base::Result<std::string> text(const char* name) const;
    /// An integer from `min` to `max`; nothing if the field is absent or null.
    base::Result<std::optional<int64_t>> integer(const char* name, int64_t min = 0,
                                                 int64_t max = INT64_MAX) const;
    const nlohmann::json& json() const { return json_; }

  private:
    Body() = default;

    nlohmann::json json_;
};

/// Body::integer for an object inside a body.
base::Result<std::optional<int64_t>> integer_field(const nlohmann::json& object, const char* name,
                                                   int64_t min = 0, int64_t max = INT64_MAX);

}  // namespace broker::console
