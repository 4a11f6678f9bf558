#include <fmt/core.h>

#include <algorithm>

#include "registry/formats/json/comparison.h"

namespace registry::json_schema {
namespace {

bool has_default(const Node* node) {
    while (node && !node->has_default) node = node->ref;
    return node != nullptr;
}

/// Any value is allowed under any name that `properties` lacks.
bool is_open(const ObjectRules& rules) {
    return rules.patterns.empty() && shape_of(rules.additional).kind == Kind::Anything;
}

}  // namespace

void Comparison::compare_arrays(const ArrayRules& w, const ArrayRules& r) {
    if (w.all_items) compare(shape_of(w.all_items), shape_of(r.all_items), "[*]");
    else if (shape_of(r.all_items).kind != Kind::Anything)
        fail("SCHEMA_ADDED", "[*]", "{0} has a schema for all items, and {1} does not",
             {"remove \"items\"", "keep the old \"items\""});
    for (size_t i = 0; i < std::max(w.tuple.size(), r.tuple.size()) && proceed(); ++i)
        compare_tuple_item(w, r, i);
    compare_extras(shape_of(w.additional), shape_of(r.additional),
                   {"items", "ADDITIONAL_ITEMS", "[*]"}, /*may_narrow=*/false);
    compare_limit("minItems", "MIN_ITEMS", w.size.min, r.size.min);
    compare_limit("maxItems", "MAX_ITEMS", w.size.max, r.size.max);
    if (r.unique && !w.unique)
        fail("UNIQUE_ITEMS_ADDED", "", "{0} requires unique items, and {1} does not",
             {"remove \"uniqueItems\"", "keep \"uniqueItems\""});
}

void Comparison::compare_tuple_item(const ArrayRules& w, const ArrayRules& r, size_t position) {
    const bool in_writer = position < w.tuple.size();
    const bool in_reader = position < r.tuple.size();
    const Shape written = shape_of(in_writer ? w.tuple[position] : w.additional);
    const Shape read = shape_of(in_reader ? r.tuple[position] : r.additional);
    if (fits(written, read)) return;
    const std::string step = fmt::format("[{}]", position);
    if (!in_writer && written.kind == Kind::Anything)
        fail("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", step,
             "{0} has a schema for this item, where {1} allows any value",
             {"give the item the schema {}", "keep the item"});
    else if (!in_reader && read.kind == Kind::Nothing)
        fail("ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", step,
             "{1} has this item, and {0} allows no additional items",
             {"keep the item, or allow additional items", "remove the item"});
    else compare(written, read, step);
}

void Comparison::compare_objects(const ObjectRules& w, const ObjectRules& r) {
    for (const auto& property : r.properties) {
        if (!proceed(steps_for(property.first))) return;
        compare_reader_property(w, r, property.first);
    }
    for (const auto& [name, node] : w.properties) {
        if (!proceed(steps_for(name))) return;
        if (!r.properties.contains(name)) compare_writer_property(node, r, name);
    }
    compare_dependencies(w, r);
    compare_extras(shape_of(w.additional), shape_of(r.additional),
                   {"properties", "ADDITIONAL_PROPERTIES", ".*"}, options_.lenient);
    compare_limit("minProperties", "MIN_PROPERTIES", w.size.min, r.size.min);
    compare_limit("maxProperties", "MAX_PROPERTIES", w.size.max, r.size.max);
}

void Comparison::compare_reader_property(const ObjectRules& w, const ObjectRules& r,
                                         std::string_view name) {
    constexpr Remedy kForRequired{"give it a default, or remove it from \"required\"",
                                  "keep it as a required property"};
    const Node* node = r.properties.at(name);
    const Shape read = shape_of(node);
    const std::string step = explaining_ ? property_step(name) : "";
    const bool required = r.required.contains(name);
    const bool needed = required && !has_default(node);
    if (const auto written = w.properties.find(name); written != w.properties.end()) {
        if (needed && !w.required.contains(name))
            fail("REQUIRED_ATTRIBUTE_ADDED", step,
                 "{0} requires this property, which is optional in {1}", kForRequired);
        compare(shape_of(written->second), read, step);
    } else if (!is_open(w)) {
        if (needed)
            fail("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", step,
                 "{0} requires this property, which {1} lacks", kForRequired);
        for (const Shape undeclared : undeclared_shapes(w, name)) compare(undeclared, read, step);
    } else if (read.kind != Kind::Anything && needed) {
        fail("REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", step,
             "{0} requires this property, which {1} lacks",
             {options_.lenient ? kForRequired.backward
                               : "make it optional, and set the subject's compatibilityPolicy to "
                                 "LENIENT",
              kForRequired.forward});
    } else if (read.kind != Kind::Anything && !options_.lenient) {
        fail(required ? "REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL"
                      : "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
             step,
             "only {0} has this property, and {1} allows additional properties, so its records may "
             "hold any value under this name",
             {"set the subject's compatibilityPolicy to LENIENT, or start subjects with "
              "\"additionalProperties\": false",
              "keep the property, or set the subject's compatibilityPolicy to LENIENT"});
    }
}

void Comparison::compare_writer_property(const Node* w, const ObjectRules& r,
                                         std::string_view name) {
    const Shape written = shape_of(w);
    const std::vector<Shape> undeclared = undeclared_shapes(r, name);
    for (const Shape read : undeclared) compare(written, read, property_step(name));
    if (undeclared.empty() && shape_of(r.additional).kind == Kind::Nothing &&
        written.kind != Kind::Nothing && !options_.lenient)
        fail("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", property_step(name),
             "only {1} has this property, and {0} allows no additional properties",
             {"keep the property, or allow additional properties",
              "remove the property, or set the subject's compatibility to BACKWARD"});
}

/// The schema of the first pattern that matches, or else of additional properties, if they have
/// one. A pattern that can't be run may match, so its schema is included.
std::vector<Shape> Comparison::undeclared_shapes(const ObjectRules& rules, std::string_view name) {
    std::vector<Shape> shapes;
    for (const auto& [pattern, node] : rules.patterns) {
        if (!proceed(pattern->usable() ? pattern->steps_to_match(name) : 1)) return shapes;
        if (pattern->usable() && !pattern->matches(name)) continue;
        shapes.push_back(shape_of(node));
        if (pattern->usable()) return shapes;
    }
    const Shape additional = shape_of(rules.additional);
    if (additional.kind != Kind::Anything && additional.kind != Kind::Nothing)
        shapes.push_back(additional);
    return shapes;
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

void Comparison::compare_extras(Shape w, Shape r, const Extras& extras, bool may_narrow) {
    if (w.kind == Kind::Nothing || r.kind == Kind::Anything) return;
    const bool closes = r.kind == Kind::Nothing;
    if (!closes && w.kind != Kind::Anything) return compare(w, r, extras.step);
    if (may_narrow) return;
    fail(std::string(extras.rule) + (closes ? "_REMOVED" : "_NARROWED"), "",
         closes ? "{1} allows additional {2}, and {0} does not"
                : "{1} allows additional {2} with any value, and {0} restricts them",
         {"allow them as before", "restrict them as before"}, extras.noun);
}

}  // namespace registry::json_schema
