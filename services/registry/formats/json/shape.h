#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "services/registry/formats/json/node.h"

namespace registry::json_schema {

/// The first ones are those of Type, in its order.
enum class Kind : uint8_t {
    Null,
    Boolean,
    Integer,
    Number,
    String,
    Array,
    Object,
    /// Several types in `type`.
    TypeList,
    Enum,
    Const,
    AllOf,
    AnyOf,
    OneOf,
    Not,
    Conditional,
    UnevaluatedItems,
    UnevaluatedProperties,
    UnresolvedRef,
    /// Never in a Shape, which follows references.
    Ref,
    /// Several of the above in one node, which count as an `allOf`.
    Mixed,
    Anything,
    Nothing,
};

/// Confluent's rules compare schemas that have one kind each: {"type": "string", "enum": [...]} is
/// the `allOf` of a string and an enum. A Shape is a node, or one such aspect of it.
struct Shape {
    const Node* node = nullptr;
    Kind kind = Kind::Anything;

    auto operator<=>(const Shape&) const = default;

    /// A value must match all of its parts.
    bool is_product() const { return kind == Kind::AllOf || kind == Kind::Mixed; }
    /// A value must match one of its parts.
    bool is_sum() const {
        return kind == Kind::AnyOf || kind == Kind::OneOf || kind == Kind::TypeList;
    }
    bool is_combined() const { return is_product() || is_sum(); }
};

/// An absent schema allows anything.
Shape shape_of(const Node* node);
/// Returns the parts of a combined shape.
std::vector<Shape> parts_of(Shape shape);
/// For a message: `null or string`.
std::string shape_name(Shape shape);

}  // namespace registry::json_schema
