#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/registry/formats/json/pattern.h"
#include "services/registry/formats/json/values.h"

/// A JSON Schema of any draft as a graph of nodes. A null pointer is an absent keyword. All
/// pointers and views point into the Graph.
namespace registry::json_schema {

enum class Type : uint8_t { Null, Boolean, Integer, Number, String, Array, Object };
inline constexpr std::array<std::string_view, 7> kTypeNames = {
    "null", "boolean", "integer", "number", "string", "array", "object"};

/// The bit of an enumerator in a set of them.
template <class Enum>
constexpr uint32_t bit(Enum value) {
    return uint32_t{1} << static_cast<unsigned>(value);
}

struct Node;
using Nodes = std::vector<const Node*>;
using NamedNodes = std::map<std::string_view, const Node*>;
using Names = std::set<std::string_view>;
/// By value_key().
using Values = std::set<std::string>;

struct Range {
    const OrderedJson* min = nullptr;
    const OrderedJson* max = nullptr;
};

struct StringRules {
    Range length;
    const Pattern* pattern = nullptr;
};

struct NumberRules {
    Range inclusive;
    Range exclusive;
    const OrderedJson* multiple_of = nullptr;
};

struct ArrayRules {
    const Node* all_items = nullptr;
    /// Whether the schema lists items by position. Only then does `additional` apply to a record.
    bool is_tuple = false;
    Nodes tuple;
    const Node* additional = nullptr;
    const Node* contains = nullptr;
    Range contains_count;
    Range size;
    bool unique = false;

    /// The schema of the items after `tuple`.
    const Node* rest() const { return is_tuple ? additional : all_items; }
};

struct ObjectRules {
    NamedNodes properties;
    std::vector<std::pair<const Pattern*, const Node*>> patterns;
    const Node* additional = nullptr;
    const Node* property_names = nullptr;
    Names required;
    std::map<std::string_view, Names> dependent_names;
    NamedNodes dependent_schemas;
    Range size;
};

/// The keywords that apply other schemas to the same value.
struct LogicRules {
    Nodes all_of;
    Nodes any_of;
    Nodes one_of;
    const Node* negated = nullptr;
    const Node* condition = nullptr;
    const Node* if_true = nullptr;
    const Node* if_false = nullptr;
    /// Set only if other schemas can evaluate items or properties. Otherwise the keyword means the
    /// same as `items` or `additionalProperties`, and is stored as that.
    const Node* unevaluated_items = nullptr;
    const Node* unevaluated_properties = nullptr;
};

struct Node {
    const OrderedJson* source = nullptr;
    /// A set of Type, empty for all.
    uint32_t types = 0;
    /// The schema `false`.
    bool rejects_all = false;
    bool has_default = false;
    /// `"connect.type": "bytes"`, by which Kafka Connect marks a decimal of either JSON type.
    bool is_connect_bytes = false;
    /// A dynamic reference with several possible targets, of which `ref` is the nearest.
    bool is_ref_ambiguous = false;
    /// A chain of these ends within kMaxRefChain nodes.
    const Node* ref = nullptr;
    /// A `$ref` to a meta-schema, or to a document that another registry has fetched.
    const OrderedJson* unresolved_ref = nullptr;
    std::unique_ptr<Values> enumeration;
    std::unique_ptr<Values> constant;
    /// Each exists if the schema has one of its keywords.
    std::unique_ptr<StringRules> string;
    std::unique_ptr<NumberRules> number;
    std::unique_ptr<ArrayRules> array;
    std::unique_ptr<ObjectRules> object;
    std::unique_ptr<LogicRules> logic;
};

template <class Rules>
const Rules& or_empty(const std::unique_ptr<Rules>& rules) {
    static const Rules empty;
    return rules ? *rules : empty;
}

inline constexpr size_t kMaxRefChain = 64;

struct Graph {
    /// The first of each belongs to the schema itself.
    std::deque<OrderedJson> documents;
    std::deque<Node> nodes;
    Patterns patterns;
    /// By keyword: a message about its first use that is not checked.
    std::map<std::string_view, std::string> unchecked;
};

/// Looking up or comparing a text takes this many steps of a Budget.
inline uint64_t steps_for(std::string_view text) { return 1 + text.size() / 64; }

}  // namespace registry::json_schema
