#include "broker/console/body.h"

#include <string_view>

#include "spdlog/fmt/fmt.h"

namespace broker::console {

base::Result<Body> Body::parse(const std::string& posted) {
    Body body;
    body.json_ = nlohmann::json::parse(std::string_view(posted), nullptr, false);
    if (!body.json_.is_object()) return base::invalid("the body must be a JSON object");
    return body;
}

base::Result<std::string> Body::text(const char* name) const {
    const auto field = json_.find(name);
    if (field == json_.end() || !field->is_string() || field->get_ref<const std::string&>().empty())
        return base::invalid(fmt::format("{} must be a string that is not empty", name));
    return field->get<std::string>();
}

base::Result<std::optional<int64_t>> Body::integer(const char* name, int64_t min,
                                                   int64_t max) const {
    return integer_field(json_, name, min, max);
}

base::Result<std::optional<int64_t>> integer_field(const nlohmann::json& object, const char* name,
                                                   int64_t min, int64_t max) {
    const auto field = object.find(name);
    if (field == object.end() || field->is_null()) return std::optional<int64_t>();
    const bool fits = field->is_number_unsigned() ? field->get<uint64_t>() <= uint64_t{INT64_MAX}
                                                  : field->is_number_integer();
    if (!fits || field->get<int64_t>() < min || field->get<int64_t>() > max)
        return base::invalid(fmt::format("{} must be an integer from {} to {}", name, min, max));
    return std::optional(field->get<int64_t>());
}

}  // namespace broker::console
