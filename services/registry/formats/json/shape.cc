#include "services/registry/formats/json/shape.h"

#include <bit>

namespace registry::json_schema {
namespace {

/// Without `type`, the keywords imply the types.
uint32_t type_kinds(const Node& node) {
    if (node.types) return std::has_single_bit(node.types) ? node.types : bit(Kind::TypeList);
    return (node.number ? bit(Kind::Number) : 0) | (node.string ? bit(Kind::String) : 0) |
           (node.array ? bit(Kind::Array) : 0) | (node.object ? bit(Kind::Object) : 0);
}

uint32_t kinds_of(const Node& node) {
    uint32_t kinds = type_kinds(node);
    if (node.rejects_all) kinds |= bit(Kind::Nothing);
    if (node.ref) kinds |= bit(Kind::Ref);
    if (node.unresolved_ref) kinds |= bit(Kind::UnresolvedRef);
    if (node.enumeration) kinds |= bit(Kind::Enum);
    if (node.constant) kinds |= bit(Kind::Const);
    if (!node.logic) return kinds;
    if (!node.logic->all_of.empty()) kinds |= bit(Kind::AllOf);
    if (!node.logic->any_of.empty()) kinds |= bit(Kind::AnyOf);
    if (!node.logic->one_of.empty()) kinds |= bit(Kind::OneOf);
    if (node.logic->negated) kinds |= bit(Kind::Not);
    if (node.logic->condition) kinds |= bit(Kind::Conditional);
    if (node.logic->unevaluated_items) kinds |= bit(Kind::UnevaluatedItems);
    if (node.logic->unevaluated_properties) kinds |= bit(Kind::UnevaluatedProperties);
    return kinds;
}

const Nodes& branches_of(Shape shape) {
    const LogicRules& logic = *shape.node->logic;
    if (shape.kind == Kind::AllOf) return logic.all_of;
    return shape.kind == Kind::AnyOf ? logic.any_of : logic.one_of;
}

std::string_view kind_name(Kind kind) {
    constexpr std::string_view kNames[] = {"several types",
                                           "enum",
                                           "const",
                                           "allOf",
                                           "anyOf",
                                           "oneOf",
                                           "not",
                                           "if",
                                           "unevaluatedItems",
                                           "unevaluatedProperties",
                                           "$ref",
                                           "$ref",
                                           "a combination",
                                           "any value",
                                           "no value"};
    const auto position = static_cast<size_t>(kind);
    return position < kTypeNames.size() ? kTypeNames[position]
                                        : kNames[position - kTypeNames.size()];
}

}  // namespace

Shape shape_of(const Node* node) {
    if (!node) return {};
    while (kinds_of(*node) == bit(Kind::Ref)) node = node->ref;
    const uint32_t kinds = kinds_of(*node);
    if (kinds == 0) return {node, Kind::Anything};
    if (!std::has_single_bit(kinds)) return {node, Kind::Mixed};
    return {node, static_cast<Kind>(std::countr_zero(kinds))};
}

std::vector<Shape> parts_of(Shape shape) {
    std::vector<Shape> parts;
    if (shape.kind != Kind::Mixed && shape.kind != Kind::TypeList) {
        for (const Node* branch : branches_of(shape)) parts.push_back(shape_of(branch));
        return parts;
    }
    uint32_t kinds = shape.kind == Kind::Mixed ? kinds_of(*shape.node) : shape.node->types;
    for (; kinds != 0; kinds &= kinds - 1) {
        const auto kind = static_cast<Kind>(std::countr_zero(kinds));
        parts.push_back(kind == Kind::Ref ? shape_of(shape.node->ref) : Shape{shape.node, kind});
    }
    return parts;
}

std::string shape_name(Shape shape) {
    constexpr size_t kMaxParts = 5;
    if (!shape.is_combined()) return std::string(kind_name(shape.kind));
    const bool has_keyword = shape.kind != Kind::Mixed && shape.kind != Kind::TypeList;
    if (has_keyword && branches_of(shape).size() > kMaxParts)
        return std::string(kind_name(shape.kind));
    std::string text;
    for (const Shape part : parts_of(shape)) {
        if (!text.empty()) text += has_keyword ? ", " : shape.is_sum() ? " or " : " with ";
        text += kind_name(part.kind);
    }
    return has_keyword ? std::string(kind_name(shape.kind)) + "(" + text + ")" : text;
}

}  // namespace registry::json_schema
