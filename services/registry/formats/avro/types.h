#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/formats/json_text.h"

/// Avro's types (specification 1.12) as a graph, which is cyclic for recursive records. All
/// pointers and views refer to the Graph that parse() returns.
namespace registry::avro {

enum class Kind : uint8_t {
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
    Array,
    Map,
    Union,
    Record,
    Enum,
    Fixed,
};

std::string_view kind_name(Kind kind);
std::optional<Kind> kind_named(std::string_view name);
inline bool is_primitive(Kind kind) { return kind <= Kind::String; }
inline bool is_named(Kind kind) { return kind >= Kind::Record; }

struct Name {
    /// Empty for the null namespace.
    std::string_view space;
    std::string_view simple;

    /// `enclosing` is the namespace of a `text` that has no dot.
    static Name parse(std::string_view text, std::string_view enclosing = {});
    std::string full() const;
    auto operator<=>(const Name&) const = default;
};

/// An attribute that Avro does not reserve, such as `logicalType`.
struct Property {
    std::string_view key;
    const OrderedJson* value = nullptr;
};

enum class LogicalKind : uint8_t {
    None,
    Decimal,
    BigDecimal,
    Uuid,
    Duration,
    Date,
    Time,
    Timestamp,
    LocalTimestamp,
};

/// A valid `logicalType`.
struct Logical {
    LogicalKind kind = LogicalKind::None;
    /// The digits after the point of a decimal, or after the second of a time or timestamp.
    int32_t scale = 0;
    /// All digits of a decimal.
    int32_t precision = 0;
};

struct Type;

struct Field {
    std::string_view name;
    const Type* type = nullptr;
    std::optional<std::string_view> doc;
    /// Null without a default. In a stored schema it may not fit the type.
    const OrderedJson* default_value = nullptr;
    /// Empty for "ascending".
    std::string_view order;
    std::vector<std::string_view> aliases;
    std::vector<Property> properties;
};

struct Type {
    Kind kind = Kind::Null;
    /// For an unnamed type, its kind's name. A union has at most one branch of each name.
    Name name;
    std::optional<std::string_view> doc;
    std::vector<Name> aliases;
    std::vector<Property> properties;
    Logical logical;

    std::vector<Field> fields;
    /// A record that was declared as "error".
    bool is_error = false;
    std::vector<std::string_view> symbols;
    std::optional<std::string_view> default_symbol;
    std::vector<const Type*> branches;
    /// The index of each field, symbol or branch.
    std::map<Name, size_t> positions;
    /// An array's items, or a map's values.
    const Type* element = nullptr;
    /// A fixed has this many bytes.
    size_t size = 0;

    /// Returns the position of a field or symbol.
    std::optional<size_t> position(std::string_view simple) const;
    /// Null if this union has no such branch.
    const Type* branch(const Name& branch_name) const;
};

/// For messages: `long`, `record shop.Order`, `[null, string]`.
std::string type_text(const Type& type);
/// For messages: the first few, separated by commas.
std::string short_list(const std::vector<std::string_view>& names);

/// Leads from a type to a part of it, or of a value.
struct Step {
    /// Empty for an element of an array or map.
    std::string_view field;
    std::optional<size_t> index;
};
/// `Order.lines[2].price`
std::string path_text(const Type& root, const std::vector<Step>& steps);

}  // namespace registry::avro
