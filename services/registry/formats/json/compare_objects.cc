#include <algorithm>

#include "absl/strings/ascii.h"
#include "services/registry/formats/json/comparison.h"

namespace registry::json_schema {
namespace {

constexpr std::string_view kOnlyInReader =
    "only {0} has this property, and {1} allows additional properties, so its records may hold any "
    "value under this name";
constexpr std::string_view kAllowAdding =
    "set the subject's compatibilityPolicy to LENIENT, or start subjects with "
    "\"additionalProperties\": false";
constexpr std::string_view kAllowRemoving =
    "keep the property, or set the subject's compatibilityPolicy to LENIENT";
constexpr std::string_view kKeepRequired = "keep it as a required property";

bool has_default(const Node* node) {
    while (node && !node->has_default) node = node->ref;
    return node != nullptr;
}

/// Names are strings, even without `propertyNames`.
Shape name_shape(const ObjectRules& rules) {
    static const Node any_string{.types = bit(Type::String)};
    return shape_of(rules.property_names ? rules.property_names : &any_string);
}

/// A text that all matches of the pattern start with.
std::string_view literal_prefix(std::string_view pattern) {
    if (!pattern.starts_with('^') || pattern.find('|') != std::string_view::npos) return "";
    pattern.remove_prefix(1);
    const auto is_literal = [](char c) { return absl::ascii_isalnum(c) || c == '_' || c == '-'; };
    const size_t length = std::ranges::find_if_not(pattern, is_literal) - pattern.begin();
    const bool last_is_optional = length > 0 && pattern.find_first_of("?*{") == length;
    return pattern.substr(0, last_is_optional ? length - 1 : length);
}

bool may_match_same_name(const Pattern& a, const Pattern& b) {
    const std::string_view first = literal_prefix(a.text);
    const std::string_view second = literal_prefix(b.text);
    return first.starts_with(second) || second.starts_with(first);
}

}  // namespace

void Comparison::compare_objects(const Node& w, const ObjectRules& r) {
    const ObjectRules& written = or_empty(w.object);
    for (const auto& property : r.properties) {
        if (!proceed(steps_for(property.first))) return;
        compare_reader_property(w, r, property.first);
    }
    for (const auto& property : written.properties) {
        if (!proceed(steps_for(property.first))) return;
        if (!r.properties.contains(property.first)) compare_writer_property(w, r, property.first);
    }
    for (const std::string_view name : r.required) {
        if (!proceed(steps_for(name))) return;
        if (!r.properties.contains(name) && !written.required.contains(name))
            fail("REQUIRED_ATTRIBUTE_ADDED", property_step(name),
                 "{0} requires this property, and {1} does not",
                 {"remove it from \"required\"", kKeepRequired});
    }
    compare_patterns(w, r);
    compare_dependencies(written, r);
    if (r.property_names) compare(name_shape(written), name_shape(r), "(propertyNames)");
    if (r.additional)
        compare_extras(unlisted_shape(w, std::nullopt), shape_of(r.additional), kExtraProperties,
                       is_lenient());
    compare_limit("minProperties", "MIN_PROPERTIES", written.size.min, r.size.min);
    compare_limit("maxProperties", "MAX_PROPERTIES", written.size.max, r.size.max);
}

void Comparison::compare_reader_property(const Node& w, const ObjectRules& r,
                                         std::string_view name) {
    constexpr Remedy kForRequired{"give it a default, or remove it from \"required\"",
                                  kKeepRequired};
    const ObjectRules& written = or_empty(w.object);
    const Node* node = r.properties.at(name);
    const Shape read = shape_of(node);
    const std::string step = explaining_ ? property_step(name) : "";
    const bool newly_required = r.required.contains(name) && !written.required.contains(name);
    const bool needed = newly_required && (exact_ || !has_default(node));
    if (written.properties.contains(name)) {
        if (needed)
            fail("REQUIRED_ATTRIBUTE_ADDED", step,
                 "{0} requires this property, which is optional in {1}", kForRequired);
        return compare_value(w, name, read);
    }
    const PropertyShapes shapes = property_shapes(w, name);
    if (!shapes.certain.empty() || shapes.possible.back().kind != Kind::Anything) {
        if (needed)
            fail("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", step,
                 "{0} requires this property, which {1} lacks", kForRequired);
        compare_value(w, name, read);
    } else if (needed) {
        fail("REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", step,
             "{0} requires this property, which {1} lacks",
             {is_lenient() ? kForRequired.backward
                           : "make it optional, and set the subject's compatibilityPolicy to "
                             "LENIENT",
              kKeepRequired});
    } else if (read.kind != Kind::Anything && !is_lenient()) {
        fail(newly_required ? "REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL"
                            : "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
             step, kOnlyInReader, {kAllowAdding, kAllowRemoving});
    }
}

/// compare_patterns() covers the reader's patterns that match the name.
void Comparison::compare_writer_property(const Node& w, const ObjectRules& r,
                                         std::string_view name) {
    const Shape read = shape_of(r.additional);
    if (read.kind == Kind::Anything) return;
    for (const auto& entry : r.patterns)
        if (budget_.exhausted() || pattern_matches(*entry.first, name).value_or(false)) return;
    if (read.kind == Kind::Nothing)
        compare_with_closed(shape_of(w.object->properties.at(name)), property_step(name));
    else compare_value(w, name, read);
}

void Comparison::compare_with_closed(Shape w, std::string_view step) {
    if (w.kind == Kind::Nothing || is_lenient()) return;
    fail("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", step,
         "only {1} has this property, and {0} allows no additional properties",
         {"keep the property, or allow additional properties",
          "remove the property, or set the subject's compatibility to BACKWARD"});
}

/// Compares the writer's values under this name.
void Comparison::compare_value(const Node& w, std::string_view name, Shape r) {
    const NamedNodes& listed = or_empty(w.object).properties;
    // The usual case runs no pattern.
    if (const auto own = listed.find(name); own != listed.end() && fits(shape_of(own->second), r))
        return;
    const PropertyShapes shapes = property_shapes(w, name);
    if (std::ranges::any_of(shapes.certain, [&](Shape shape) { return fits(shape, r); })) return;
    const std::string step = property_step(name);
    if (!shapes.certain.empty()) compare(shapes.certain.front(), r, step);
    for (const Shape shape : shapes.possible) compare(shape, r, step);
}

void Comparison::compare_patterns(const Node& w, const ObjectRules& r) {
    NamedNodes only_written;
    for (const auto& [pattern, node] : or_empty(w.object).patterns) {
        if (!proceed(steps_for(pattern->text))) return;
        only_written[pattern->text] = node;
    }
    for (const auto& [pattern, node] : r.patterns) {
        if (!proceed(steps_for(pattern->text))) return;
        if (const auto same = only_written.extract(pattern->text))
            compare(shape_of(same.mapped()), shape_of(node), pattern_step(pattern->text));
        else compare_added_pattern(w, *pattern, shape_of(node));
    }
    const Shape rest = shape_of(r.additional);
    for (const auto& [text, node] : only_written) {
        if (rest.kind == Kind::Nothing) compare_with_closed(shape_of(node), pattern_step(text));
        else compare(shape_of(node), rest, pattern_step(text));
    }
}

/// It restricts every property of the writer that it may match.
void Comparison::compare_added_pattern(const Node& w, const Pattern& pattern, Shape r) {
    if (r.kind == Kind::Anything) return;
    const ObjectRules& written = or_empty(w.object);
    const std::string step = pattern_step(pattern.text);
    for (const auto& property : written.properties) {
        if (!proceed()) return;
        if (pattern_matches(pattern, property.first).value_or(true))
            compare_value(w, property.first, r);
    }
    for (const auto& [other, node] : written.patterns) {
        if (!proceed(steps_for(pattern.text) + steps_for(other->text))) return;
        if (may_match_same_name(pattern, *other)) compare(shape_of(node), r, step);
    }
    const Shape unlisted = unlisted_shape(w, std::nullopt);
    if (unlisted.kind != Kind::Anything) compare(unlisted, r, step);
    else if (!is_lenient())
        fail("OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", step, kOnlyInReader,
             {kAllowAdding, kAllowRemoving});
}

void Comparison::compare_dependencies(const ObjectRules& w, const ObjectRules& r) {
    constexpr Remedy kForDependency{"remove the dependency", "keep the dependency"};
    for (const auto& [name, dependents] : r.dependent_names) {
        if (!proceed(steps_for(name))) return;
        const auto written = w.dependent_names.find(name);
        const bool added = written == w.dependent_names.end();
        for (const std::string_view dependent : dependents) {
            if (!proceed(steps_for(dependent))) return;
            if (!added && written->second.contains(dependent)) continue;
            std::string_view rule = "DEPENDENCY_ARRAY_ADDED";
            if (!added)
                rule = dependents.size() > written->second.size() ? "DEPENDENCY_ARRAY_EXTENDED"
                                                                  : "DEPENDENCY_ARRAY_CHANGED";
            fail(rule, property_step(name), "{0} requires {2} with this property, and {1} does not",
                 kForDependency, quoted_name(dependent));
        }
    }
    for (const auto& [name, node] : r.dependent_schemas) {
        if (!proceed(steps_for(name))) return;
        if (const auto written = w.dependent_schemas.find(name);
            written != w.dependent_schemas.end())
            compare(shape_of(written->second), shape_of(node));
        else
            fail("DEPENDENCY_SCHEMA_ADDED", property_step(name),
                 "{0} has a schema that depends on this property, and {1} does not",
                 kForDependency);
    }
}

Comparison::PropertyShapes Comparison::property_shapes(const Node& node, std::string_view name) {
    const ObjectRules& rules = or_empty(node.object);
    PropertyShapes shapes;
    if (const auto own = rules.properties.find(name); own != rules.properties.end())
        shapes.certain.push_back(shape_of(own->second));
    for (const auto& [pattern, schema] : rules.patterns) {
        if (budget_.exhausted()) break;
        const std::optional<bool> matches = pattern_matches(*pattern, name);
        if (!matches) shapes.possible.push_back(shape_of(schema));
        else if (*matches) shapes.certain.push_back(shape_of(schema));
    }
    if (shapes.certain.empty()) shapes.possible.push_back(unlisted_shape(node, name));
    else shapes.possible.clear();
    return shapes;
}

/// The schema of a property, or of all, that the node's `properties` and patterns don't cover.
Shape Comparison::unlisted_shape(const Node& node, std::optional<std::string_view> name) {
    const Node* unevaluated = or_empty(node.logic).unevaluated_properties;
    if (!unevaluated) return shape_of(or_empty(node.object).additional);
    for (const Node* other : applied_schemas(node, Applied::Sometimes, budget_)) {
        if (other->unresolved_ref) return {};
        if (other == &node) continue;
        const ObjectRules& rules = or_empty(other->object);
        if (rules.additional || or_empty(other->logic).unevaluated_properties ||
            !rules.patterns.empty() ||
            (name ? rules.properties.contains(*name) : !rules.properties.empty()))
            return {};
    }
    return shape_of(unevaluated);
}

/// Nothing if the pattern can't be run.
std::optional<bool> Comparison::pattern_matches(const Pattern& pattern, std::string_view name) {
    if (!budget_.spend(pattern.usable() ? pattern.steps_to_match(name) : 1) || !pattern.usable())
        return std::nullopt;
    return pattern.matches(name);
}

}  // namespace registry::json_schema
