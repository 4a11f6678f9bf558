#include "services/registry/formats/avro/printer.h"

#include <algorithm>
#include <cmath>

#include "services/registry/formats/avro/logical.h"

namespace registry::avro {
namespace {

/// By key, but Confluent's registry puts a known logical type and its parameters first. `type` is
/// null for a field's properties.
std::vector<Property> normalized_order(std::vector<Property> properties, const Type* type) {
    const std::string_view logical = type != nullptr ? logical_name(*type) : "";
    const bool known = type != nullptr && is_logical_type(*type, logical);
    const auto sort_key = [&](const Property& p) {
        const bool parameter = p.key == "precision" || (p.key == "scale" && *p.value != 0);
        const bool first = known && (p.key == "logicalType" || (logical == "decimal" && parameter));
        return std::pair(!first, p.key);
    };
    std::sort(properties.begin(), properties.end(),
              [&](const Property& a, const Property& b) { return sort_key(a) < sort_key(b); });
    return properties;
}

/// The shortest text that means `name` inside the namespace `space`.
std::string relative_name(const Name& name, std::string_view space) {
    return name.space == space && !kind_named(name.simple) ? std::string(name.simple) : name.full();
}

class Printer {
  public:
    Printer(const Graph& graph, TextForm form, size_t max_depth)
        : normalize_(form == TextForm::Normalized), max_depth_(max_depth) {
        if (form != TextForm::Resolved) defined_ = graph.referenced;
    }

    std::optional<std::string> print(const Type& root) {
        print_type(root, "", 0);
        if (too_deep_) return std::nullopt;
        return std::move(out_);
    }

  private:
    void print_type(const Type& type, std::string_view space, size_t depth) {
        too_deep_ |= depth > max_depth_;
        if (too_deep_) return;
        if (is_primitive(type.kind) && type.properties.empty()) {
            append_json_string(out_, type.name.simple);
        } else if (is_named(type.kind) && !defined_.insert(&type).second) {
            append_json_string(out_, relative_name(type.name, space));
        } else if (type.kind == Kind::Union) {
            list(type.branches, [&](const Type* branch) { print_type(*branch, space, depth + 1); });
        } else {
            print_definition(type, space, depth);
        }
    }

    void print_definition(const Type& type, std::string_view space, size_t depth) {
        out_ += "{\"type\":";
        append_json_string(out_, type.is_error && !normalize_ ? "error" : kind_name(type.kind));
        if (is_named(type.kind)) {
            text("name", type.name.simple);
            if (type.name.space != space) text("namespace", type.name.space);
            if (type.doc && !(normalize_ && type.doc->empty())) text("doc", *type.doc);
        }
        if (type.element != nullptr) {
            key(type.kind == Kind::Array ? "items" : "values");
            print_type(*type.element, space, depth + 1);
        } else if (type.kind == Kind::Record) {
            key("fields");
            list(type.fields, [&](const Field& f) { print_field(f, type.name.space, depth + 1); });
        } else if (type.kind == Kind::Enum) {
            key("symbols");
            list(type.symbols, [&](std::string_view symbol) { append_json_string(out_, symbol); });
            if (type.default_symbol) text("default", *type.default_symbol);
        } else if (type.kind == Kind::Fixed) {
            key("size");
            out_ += std::to_string(type.size);
        }
        print_properties(type.properties, &type);
        print_type_aliases(type);
        out_ += '}';
    }

    void print_field(const Field& field, std::string_view space, size_t depth) {
        out_ += "{\"name\":";
        append_json_string(out_, field.name);
        key("type");
        print_type(*field.type, space, depth);
        if (field.doc) text("doc", *field.doc);
        if (field.default_value != nullptr) print_default(*field.type, *field.default_value);
        if (!field.order.empty()) text("order", field.order);
        if (!field.aliases.empty()) {
            std::vector<std::string_view> aliases = field.aliases;
            if (normalize_) std::sort(aliases.begin(), aliases.end());
            key("aliases");
            list(aliases, [&](std::string_view alias) { append_json_string(out_, alias); });
        }
        print_properties(field.properties, nullptr);
        out_ += '}';
    }

    void print_default(const Type& type, const OrderedJson& value) {
        key("default");
        const Kind kind = type.branches.empty() ? type.kind : type.branches.front()->kind;
        if (!normalize_ || !value.is_number() || (kind != Kind::Float && kind != Kind::Double))
            return print_json(value);
        const auto number = value.get<double>();
        const auto narrowed = static_cast<float>(number);
        if (kind == Kind::Float && std::isfinite(narrowed)) append_json_number(out_, narrowed);
        else append_json_number(out_, number);
    }

    void print_type_aliases(const Type& type) {
        if (type.aliases.empty()) return;
        std::vector<Name> aliases = type.aliases;
        if (normalize_)
            std::sort(aliases.begin(), aliases.end(),
                      [](const Name& a, const Name& b) { return a.full() < b.full(); });
        key("aliases");
        list(aliases, [&](const Name& alias) {
            // Java drops this dot, and so moves the alias into the type's namespace.
            const char* dot = alias.space.empty() && !type.name.space.empty() ? "." : "";
            append_json_string(out_, dot + relative_name(alias, type.name.space));
        });
    }

    void print_properties(const std::vector<Property>& properties, const Type* type) {
        for (const Property& property :
             normalize_ ? normalized_order(properties, type) : properties) {
            key(property.key);
            print_json(*property.value);
        }
    }

    void print_json(const OrderedJson& value) {
        append_json(out_, value, normalize_ ? KeyOrder::Sorted : KeyOrder::AsParsed);
    }

    void key(std::string_view name) {
        out_ += ',';
        append_json_string(out_, name);
        out_ += ':';
    }

    void text(std::string_view name, std::string_view value) {
        key(name);
        append_json_string(out_, value);
    }

    template <class Item, class Print>
    void list(const std::vector<Item>& items, const Print& print_item) {
        out_ += '[';
        for (size_t i = 0; i < items.size(); ++i) {
            if (i > 0) out_ += ',';
            print_item(items[i]);
        }
        out_ += ']';
    }

    bool normalize_;
    size_t max_depth_;
    bool too_deep_ = false;
    std::set<const Type*> defined_;
    std::string out_;
};

}  // namespace

std::optional<std::string> print(const Graph& graph, TextForm form, size_t max_depth) {
    return Printer(graph, form, max_depth).print(*graph.root);
}

}  // namespace registry::avro
