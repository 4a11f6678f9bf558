#include "services/registry/core/annotations.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "services/registry/core/guid.h"
#include "services/registry/core/json_reader.h"

namespace registry {

namespace {

constexpr std::string_view kVersionProperty = "confluent:version";

/// The parsed metadata if it has the property, and null otherwise. The text is from
/// ObjectReader::object_text(), so it parses.
boost::json::value parse_if_versioned(std::string_view metadata) {
    if (metadata.find(kVersionProperty) == std::string_view::npos) return nullptr;
    boost::json::value parsed = boost::json::parse(metadata);
    const boost::json::value* properties = find_member(parsed, "properties");
    if (!properties || !find_member(*properties, kVersionProperty)) return nullptr;
    return parsed;
}

boost::json::object& properties_in(boost::json::value& versioned) {
    return versioned.as_object().at("properties").as_object();
}

std::string without_version_property(std::string_view metadata) {
    boost::json::value parsed = parse_if_versioned(metadata);
    if (parsed.is_null()) return std::string(metadata);
    properties_in(parsed).erase(kVersionProperty);
    return boost::json::serialize(parsed);
}

}  // namespace

Guid digest_annotations(const StoredSchema& schema) {
    if (!has_annotations(schema)) return {};
    StoredSchema only;
    only.metadata = without_version_property(schema.metadata);
    only.rule_set = schema.rule_set;
    return compute_guid(only);
}

std::optional<int32_t> version_property(std::string_view metadata) {
    boost::json::value parsed = parse_if_versioned(metadata);
    if (parsed.is_null()) return std::nullopt;
    const boost::json::string* text = properties_in(parsed).at(kVersionProperty).if_string();
    return text ? parse_number(*text).value_or(0) : 0;
}

std::string with_version_property(std::string_view metadata, int64_t number) {
    boost::json::value parsed = parse_if_versioned(metadata);
    if (parsed.is_null()) return std::string(metadata);
    properties_in(parsed).at(kVersionProperty) = std::to_string(number);
    return boost::json::serialize(parsed);
}

}  // namespace registry
