#include "services/registry/formats/avro/parser.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "common/base/utf8.h"
#include "services/registry/formats/avro/logical.h"

namespace registry::avro {
namespace {

constexpr std::array<std::string_view, 10> kTypeAttributes = {
    "aliases", "doc", "fields", "items", "name", "namespace", "size", "symbols", "type", "values"};
constexpr std::array<std::string_view, 6> kFieldAttributes = {"aliases", "default", "doc",
                                                              "name",    "order",   "type"};

const OrderedJson* attribute(const OrderedJson& object, std::string_view key) {
    if (!object.is_object()) return nullptr;
    for (const auto& member : object.get_ref<const OrderedJson::object_t&>())
        if (member.first == key) return &member.second;
    return nullptr;
}

std::optional<std::string_view> text_attribute(const OrderedJson& object, std::string_view key) {
    const OrderedJson* value = attribute(object, key);
    if (value == nullptr || !value->is_string()) return std::nullopt;
    return value->get_ref<const std::string&>();
}

std::vector<Property> properties_of(const OrderedJson& object,
                                    std::span<const std::string_view> reserved) {
    std::vector<Property> properties;
    for (const auto& member : object.get_ref<const OrderedJson::object_t&>())
        if (std::find(reserved.begin(), reserved.end(), member.first) == reserved.end())
            properties.push_back({member.first, &member.second});
    return properties;
}

bool is_identifier(std::string_view text) {
    return !text.empty() && !absl::ascii_isdigit(text.front()) &&
           std::all_of(text.begin(), text.end(),
                       [](char c) { return absl::ascii_isalnum(c) || c == '_'; });
}

std::string sorted_text(const OrderedJson* value) {
    std::string text;
    if (value != nullptr) append_json(text, *value, KeyOrder::Sorted);
    return text;
}

bool same_properties(const std::vector<Property>& a, const std::vector<Property>& b) {
    const auto texts = [](const std::vector<Property>& properties) {
        std::map<std::string_view, std::string> by_key;
        for (const Property& property : properties)
            by_key[property.key] = sorted_text(property.value);
        return by_key;
    };
    return texts(a) == texts(b);
}

bool same_definition(const Type& a, const Type& b);

/// Named types were already replaced by their first definition.
bool same_type(const Type* a, const Type* b) {
    return a == b ||
           (a != nullptr && b != nullptr && !is_named(a->kind) && same_definition(*a, *b));
}

bool same_field(const Field& a, const Field& b) {
    return a.name == b.name && a.order == b.order && same_type(a.type, b.type) &&
           sorted_text(a.default_value) == sorted_text(b.default_value) &&
           same_properties(a.properties, b.properties);
}

/// As in Java, docs and aliases don't count.
bool same_definition(const Type& a, const Type& b) {
    return a.kind == b.kind && a.size == b.size && a.symbols == b.symbols &&
           same_properties(a.properties, b.properties) && same_type(a.element, b.element) &&
           std::ranges::equal(a.branches, b.branches, same_type) &&
           std::ranges::equal(a.fields, b.fields, same_field);
}

/// The recursion is bounded by the depth of the JSON text.
class Parser {
  public:
    Parser(Graph& graph, const Limits& limits, const Names& accepted_names)
        : graph_(graph), limits_(limits), accepted_names_(accepted_names) {
        for (size_t i = 0; i < primitives_.size(); ++i)
            primitives_[i] = &add_type(static_cast<Kind>(i));
    }

    base::Result<const Type*> parse_text(std::string_view text, Strictness strictness) {
        strict_ = strictness == Strictness::New;
        const JsonOptions options{limits_.max_depth, limits_.max_nodes, /*allow_comments=*/true};
        ASSIGN_OR_RETURN(OrderedJson document, parse_json(text, options));
        return parse_type(graph_.documents.emplace_back(std::move(document)), {});
    }

  private:
    /// Where a type is written.
    struct Scope {
        const Type* named = nullptr;
        std::string_view field;

        std::string_view space() const { return named == nullptr ? "" : named->name.space; }

        base::Status error(const std::string& problem) const {
            if (named == nullptr) return base::invalid(problem);
            return base::invalid(fmt::format("{}{}{}: {}", named->name.simple,
                                             field.empty() ? "" : ".", field, problem));
        }
    };

    Type& add_type(Kind kind) {
        return graph_.types.emplace_back(Type{.kind = kind, .name = {.simple = kind_name(kind)}});
    }

    base::Result<const Type*> parse_type(const OrderedJson& json, const Scope& scope) {
        if (json.is_string()) return resolve(json.get_ref<const std::string&>(), scope);
        if (json.is_array()) return parse_union(json, scope);
        const auto word = text_attribute(json, "type");
        if (!word)
            return scope.error(
                fmt::format("{} is not a type; use a type's name, a list of types, or an object "
                            "whose \"type\" is a string",
                            json_excerpt(json)));
        const auto kind = *word == "error" ? Kind::Record : kind_named(*word);
        if (!kind || *kind == Kind::Union) return resolve(*word, scope);

        Type& type = add_type(*kind);
        type.is_error = *word == "error";
        type.properties = properties_of(json, kTypeAttributes);
        if (is_named(*kind)) return parse_named(json, type, scope);
        type.logical = parse_logical(type);
        if (is_primitive(*kind)) return &type;
        const std::string_view key = *kind == Kind::Array ? "items" : "values";
        const OrderedJson* element = attribute(json, key);
        if (element == nullptr) return scope.error(fmt::format("the {} needs \"{}\"", *word, key));
        ASSIGN_OR_RETURN(type.element, parse_type(*element, scope));
        return &type;
    }

    base::Result<const Type*> resolve(std::string_view text, const Scope& scope) const {
        if (const auto kind = kind_named(text); kind && is_primitive(*kind))
            return primitives_[static_cast<size_t>(*kind)];
        const Name name = Name::parse(text, scope.space());
        for (const Name& candidate : {name, Name{.simple = text}})
            if (const auto found = defined_.find(candidate); found != defined_.end())
                return found->second;
        return scope.error(
            fmt::format("unknown type {}; define it before its first use, or add a reference",
                        json_excerpt(name.full())));
    }

    base::Result<const Type*> parse_union(const OrderedJson& json, const Scope& scope) {
        Type& type = add_type(Kind::Union);
        for (const OrderedJson& item : json) {
            ASSIGN_OR_RETURN(const Type* branch, parse_type(item, scope));
            if (branch->kind == Kind::Union)
                return scope.error("a union can't contain a union; merge the two lists");
            if (!type.positions.emplace(branch->name, type.branches.size()).second)
                return scope.error(fmt::format("the union has {} twice", branch->name.full()));
            type.branches.push_back(branch);
        }
        return &type;
    }

    base::Result<const Type*> parse_named(const OrderedJson& json, Type& type, const Scope& outer) {
        ASSIGN_OR_RETURN(type.name, parse_name(json, type.kind, outer));
        type.doc = text_attribute(json, "doc");
        const Scope scope{.named = &type};
        RETURN_IF_ERROR(parse_type_aliases(json, type, scope));
        const Type* first = defined_.emplace(type.name, &type).first->second;
        if (type.kind == Kind::Record) RETURN_IF_ERROR(parse_fields(json, type, scope));
        if (type.kind == Kind::Enum) RETURN_IF_ERROR(parse_symbols(json, type, scope));
        if (type.kind == Kind::Fixed) RETURN_IF_ERROR(parse_size(json, type, scope));
        // A canonical text repeats the inner types of its references, so equal definitions are
        // fine.
        if (first == &type) complete_.insert(first);
        else if (!complete_.contains(first) || !same_definition(*first, type))
            return outer.error(
                fmt::format("{} is already defined differently; refer to it by name, or rename one",
                            type.name.full()));
        return first;
    }

    base::Result<Name> parse_name(const OrderedJson& json, Kind kind, const Scope& scope) const {
        const auto text = text_attribute(json, "name");
        if (!text) return scope.error(fmt::format("the {} needs a \"name\"", kind_name(kind)));
        const Name name =
            Name::parse(*text, text_attribute(json, "namespace").value_or(scope.space()));
        RETURN_IF_ERROR(check_name("name", name.simple, scope));
        RETURN_IF_ERROR(check_length("namespace", name.space, scope));
        for (size_t from = 0; !name.space.empty() && from <= name.space.size();) {
            const size_t end = std::min(name.space.find('.', from), name.space.size());
            RETURN_IF_ERROR(
                check_name("namespace part", name.space.substr(from, end - from), scope));
            from = end + 1;
        }
        const auto clash = kind_named(name.simple);
        if (name.space.empty() && clash && is_primitive(*clash))
            return scope.error(
                fmt::format("{} is a primitive type; use another name", name.simple));
        return name;
    }

    static base::Status check_length(std::string_view role, std::string_view text,
                                     const Scope& scope) {
        if (text.size() <= kMaxNameBytes) return base::ok();
        return base::exhausted(base::message(
            scope.error(fmt::format("the {} {} has {} bytes, and the limit is {}", role,
                                    json_excerpt(text), text.size(), kMaxNameBytes))));
    }

    base::Status check_name(std::string_view role, std::string_view text,
                            const Scope& scope) const {
        RETURN_IF_ERROR(check_length(role, text, scope));
        if (is_identifier(text)) return base::ok();
        graph_.invalid_names.emplace(text);
        if (!strict_ || accepted_names_.contains(text)) return base::ok();
        return scope.error(fmt::format(
            "the {} {} is invalid; use only A-Z, a-z, 0-9 and _, and don't start with a digit",
            role, json_excerpt(text)));
    }

    static base::Result<std::vector<std::string_view>> parse_strings(const OrderedJson* list,
                                                                     std::string_view key,
                                                                     const Scope& scope) {
        const auto is_string = [](const OrderedJson& item) { return item.is_string(); };
        if (list == nullptr || !list->is_array() ||
            !std::all_of(list->begin(), list->end(), is_string))
            return scope.error(fmt::format("\"{}\" must be a list of strings", key));
        std::vector<std::string_view> strings;
        for (const OrderedJson& item : *list)
            strings.emplace_back(item.get_ref<const std::string&>());
        return strings;
    }

    /// Without repetitions.
    static base::Result<std::vector<std::string_view>> parse_aliases(const OrderedJson& json,
                                                                     const Scope& scope) {
        const OrderedJson* list = attribute(json, "aliases");
        if (list == nullptr) return std::vector<std::string_view>();
        ASSIGN_OR_RETURN(auto aliases, parse_strings(list, "aliases", scope));
        for (const std::string_view alias : aliases)
            RETURN_IF_ERROR(check_length("alias", alias, scope));
        std::set<std::string_view> seen;
        std::erase_if(aliases, [&](std::string_view alias) { return !seen.insert(alias).second; });
        return aliases;
    }

    /// The specification allows any alias, but Java could not parse a type with an invalid one.
    base::Status parse_type_aliases(const OrderedJson& json, Type& type, const Scope& scope) const {
        ASSIGN_OR_RETURN(const auto aliases, parse_aliases(json, scope));
        std::set<Name> seen;
        for (const std::string_view text : aliases) {
            const Name alias = Name::parse(text, type.name.space);
            RETURN_IF_ERROR(check_name("alias", alias.simple, scope));
            if (seen.insert(alias).second) type.aliases.push_back(alias);
        }
        return base::ok();
    }

    base::Status parse_fields(const OrderedJson& json, Type& record, const Scope& scope) {
        const OrderedJson* list = attribute(json, "fields");
        if (list == nullptr || !list->is_array())
            return scope.error("the record needs a list of \"fields\"");
        for (const OrderedJson& item : *list) {
            const auto name = text_attribute(item, "name");
            if (!name)
                return scope.error(
                    fmt::format("the field {} needs a \"name\"", json_excerpt(item)));
            RETURN_IF_ERROR(check_name("field name", *name, scope));
            if (!record.positions.emplace(Name{.simple = *name}, record.fields.size()).second)
                return scope.error(fmt::format("the record has two fields named {}", *name));
            ASSIGN_OR_RETURN(Field field, parse_field(item, {&record, *name}));
            record.fields.push_back(std::move(field));
        }
        return base::ok();
    }

    base::Result<Field> parse_field(const OrderedJson& json, const Scope& scope) {
        Field field{.name = scope.field,
                    .doc = text_attribute(json, "doc"),
                    .properties = properties_of(json, kFieldAttributes)};
        const OrderedJson* type = attribute(json, "type");
        if (type == nullptr) return scope.error("the field needs a \"type\"");
        ASSIGN_OR_RETURN(field.type, parse_type(*type, scope));
        ASSIGN_OR_RETURN(field.aliases, parse_aliases(json, scope));
        ASSIGN_OR_RETURN(field.order, parse_order(json, scope));
        field.default_value = parse_default(json, field.type->kind);
        return field;
    }

    static base::Result<std::string_view> parse_order(const OrderedJson& json, const Scope& scope) {
        if (attribute(json, "order") == nullptr) return std::string_view();
        std::string order(text_attribute(json, "order").value_or(""));
        absl::AsciiStrToLower(&order);
        if (order == "ascending") return std::string_view();
        for (const std::string_view known : {"descending", "ignore"})
            if (order == known) return known;
        return scope.error("\"order\" must be ascending, descending or ignore");
    }

    /// Java accepts a number in quotes, which is the only way to write NaN and Infinity.
    const OrderedJson* parse_default(const OrderedJson& field, Kind kind) {
        const OrderedJson* value = attribute(field, "default");
        double number = 0;
        if (value != nullptr && value->is_string() &&
            (kind == Kind::Float || kind == Kind::Double) &&
            absl::SimpleAtod(value->get_ref<const std::string&>(), &number))
            return &graph_.documents.emplace_back(number);
        return value;
    }

    base::Status parse_symbols(const OrderedJson& json, Type& type, const Scope& scope) const {
        ASSIGN_OR_RETURN(type.symbols, parse_strings(attribute(json, "symbols"), "symbols", scope));
        for (const std::string_view symbol : type.symbols) {
            RETURN_IF_ERROR(check_name("symbol", symbol, scope));
            if (!type.positions.emplace(Name{.simple = symbol}, type.positions.size()).second)
                return scope.error(fmt::format("the enum has the symbol {} twice", symbol));
        }
        std::erase_if(type.properties, [](const Property& p) { return p.key == "default"; });
        type.default_symbol = text_attribute(json, "default");
        if (!type.default_symbol || type.position(*type.default_symbol)) return base::ok();
        return scope.error(fmt::format("the default {} is not one of the symbols",
                                       json_excerpt(*type.default_symbol)));
    }

    static base::Status parse_size(const OrderedJson& json, Type& type, const Scope& scope) {
        const OrderedJson* size = attribute(json, "size");
        if (size == nullptr || !size->is_number_unsigned() || size->get<uint64_t>() > INT32_MAX)
            return scope.error("the fixed needs a \"size\" from 0 to 2147483647");
        type.size = size->get<size_t>();
        type.logical = parse_logical(type);
        return base::ok();
    }

    Graph& graph_;
    const Limits& limits_;
    const Names& accepted_names_;
    bool strict_ = false;
    std::array<const Type*, static_cast<size_t>(Kind::String) + 1> primitives_{};
    std::map<Name, const Type*> defined_;
    /// The defined types whose definition has ended.
    std::set<const Type*> complete_;
};

}  // namespace

base::Status parse(const SchemaSource& source, const Limits& limits, Graph& graph) {
    Parser parser(graph, limits, source.accepted_names);
    for (const ResolvedReference& reference : source.references) {
        const auto type = parser.parse_text(reference.text, Strictness::Stored);
        if (!type.ok())
            return {type.status().code(),
                    fmt::format("in the reference {}: {}", base::utf8_prefix(reference.name, 200),
                                base::message(type.status()))};
        graph.referenced.insert(*type);
    }
    graph.first_own_type = graph.types.size();
    ASSIGN_OR_RETURN(graph.root, parser.parse_text(source.text, source.strictness));
    return base::ok();
}

}  // namespace registry::avro
