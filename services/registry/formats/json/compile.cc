#include "services/registry/formats/json/compile.h"

#include <fmt/core.h>

#include <algorithm>

#include "services/registry/formats/json/documents.h"
#include "services/registry/formats/json/warnings.h"

namespace registry::json_schema {
namespace {

bool is_schema(const OrderedJson& value) { return value.is_object() || value.is_boolean(); }

bool is_meta_schema(std::string_view ref) {
    return ref.starts_with("http://json-schema.org/") ||
           ref.starts_with("https://json-schema.org/");
}

template <class Rules>
Rules& created(std::unique_ptr<Rules>& rules) {
    if (!rules) rules = std::make_unique<Rules>();
    return *rules;
}

bool applies_other_schemas(const Node& node) {
    const LogicRules& logic = or_empty(node.logic);
    return node.ref || node.unresolved_ref || !logic.all_of.empty() || !logic.any_of.empty() ||
           !logic.one_of.empty() || logic.condition;
}

void simplify_unevaluated(Node& node) {
    const bool is_alone = !applies_other_schemas(node);
    if (const Node*& unevaluated = node.logic->unevaluated_properties) {
        const ObjectRules& rules = or_empty(node.object);
        if (rules.additional) unevaluated = nullptr;
        else if (is_alone && rules.dependent_schemas.empty())
            created(node.object).additional = std::exchange(unevaluated, nullptr);
    }
    if (const Node*& unevaluated = node.logic->unevaluated_items) {
        if (or_empty(node.array).rest()) {
            unevaluated = nullptr;
        } else if (is_alone && !or_empty(node.array).contains) {
            ArrayRules& rules = created(node.array);
            (rules.is_tuple ? rules.additional : rules.all_items) =
                std::exchange(unevaluated, nullptr);
        }
    }
}

/// Reads one node at a time and queues those that it names, so references cause no recursion.
class Compiler {
  public:
    Compiler(Graph& graph, Documents& documents, Strictness strictness)
        : graph_(graph), documents_(documents), strictness_(strictness) {}

    base::Status run() {
        node_for(graph_.documents.front());
        // Reading a node appends others, which invalidates a deque's iterators.
        for (size_t next = 0; next < graph_.nodes.size() && error_.ok();)
            read(graph_.nodes[next++]);
        RETURN_IF_ERROR(error_);
        for (const Node& node : graph_.nodes) RETURN_IF_ERROR(check_ref_chain(node));
        return base::ok();
    }

  private:
    const Node* node_for(const OrderedJson& schema) {
        const Node*& node = nodes_[&schema];
        if (!node) node = &graph_.nodes.emplace_back(Node{.source = &schema});
        return node;
    }

    base::Status check_ref_chain(const Node& start) const {
        size_t length = 0;
        for (const Node* node = &start; node; node = node->ref)
            if (++length > kMaxRefChain)
                return base::invalid(fmt::format(
                    "{}: \"$ref\" leads to itself, or through more than {} other references",
                    documents_.location(*start.source), kMaxRefChain));
        return base::ok();
    }

    void read(Node& node) {
        schema_ = node.source;
        if (schema_->is_boolean()) {
            node.rejects_all = !schema_->get<bool>();
            return;
        }
        draft_ = documents_.draft_of(*schema_);
        node.has_default = find_member(*schema_, "default") != nullptr;
        const OrderedJson* ref = find_member(*schema_, "$ref");
        const bool only_ref = draft_ <= Draft::V7 && ref && ref->is_string();
        for (const auto& [keyword, value] : members(*schema_)) {
            if (only_ref && &value != ref) continue;
            keyword_ = keyword;
            read_general(node, value);
            read_logic(node, value);
            read_string(node, value);
            read_number(node, value);
            read_array(node, value);
            read_object(node, value);
        }
        if (node.logic) simplify_unevaluated(node);
    }

    /// Whether the current keyword is this one, which earlier drafts ignore.
    bool is(std::string_view keyword, Draft since = Draft::V4) {
        if (keyword_ != keyword) return false;
        if (draft_ < since)
            warn(
                "is ignored, because the schema's draft lacks it; name a later one in \"$schema\"");
        return draft_ >= since;
    }

    void read_general(Node& node, const OrderedJson& value) {
        if (is("type")) read_types(node, value);
        if (is("$ref")) read_ref(node, value);
        if (is("$recursiveRef", Draft::V2019) || is("$dynamicRef", Draft::V2019)) {
            read_ref(node, value);
            node.is_ref_ambiguous = value.is_string() && documents_.is_ambiguous(text_of(value));
            if (node.is_ref_ambiguous)
                warn(
                    fmt::format("has several possible targets, {}. Compatibility checks follow "
                                "only the nearest target",
                                kRecordsAreRejected));
        }
        if (is("const", Draft::V6)) created(node.constant).insert(value_key(value));
        if (is("connect.type"))
            node.is_connect_bytes = value.is_string() && text_of(value) == "bytes";
        if (is("enum") && expect(value.is_array(), "an array", value)) {
            Values& values = created(node.enumeration);
            for (const OrderedJson& element : elements(value)) values.insert(value_key(element));
        }
    }

    void read_types(Node& node, const OrderedJson& value) {
        for (const OrderedJson& name :
             value.is_array() ? std::span(elements(value)) : std::span(&value, 1)) {
            const auto* found = std::find(kTypeNames.begin(), kTypeNames.end(),
                                          name.is_string() ? text_of(name) : "");
            if (expect(found != kTypeNames.end(),
                       "null, boolean, integer, number, string, array or object", name))
                node.types |= bit(found - kTypeNames.begin());
        }
    }

    void read_ref(Node& node, const OrderedJson& value) {
        if (!expect(value.is_string(), "a string", value)) return;
        const OrderedJson* target = documents_.find(*schema_, text_of(value));
        if (target && is_schema(*target)) {
            if (node.ref) warn("replaces the reference beside it; list both in an \"allOf\"");
            node.ref = node_for(*target);
            return;
        }
        node.unresolved_ref = &value;
        warn(fmt::format("names {}, which is not registered, {}", quoted_name(text_of(value)),
                         kRecordsAreRejected));
        if (is_meta_schema(text_of(value)) || !is_strict()) return;
        reject(fmt::format(
            "names {}, which is no schema here or in the references; nothing is fetched, so "
            "register another document first and list it under that name in \"references\"",
            quoted_name(text_of(value))));
    }

    void read_logic(Node& node, const OrderedJson& value) {
        if (is("allOf")) created(node.logic).all_of = schemas(value);
        if (is("anyOf")) created(node.logic).any_of = schemas(value);
        if (is("oneOf")) created(node.logic).one_of = schemas(value);
        if (is("not")) created(node.logic).negated = schema(value);
        if (is("if", Draft::V7)) created(node.logic).condition = schema(value);
        if (is("then", Draft::V7)) created(node.logic).if_true = schema(value);
        if (is("else", Draft::V7)) created(node.logic).if_false = schema(value);
        if (is("unevaluatedItems", Draft::V2019))
            created(node.logic).unevaluated_items = schema(value);
        if (is("unevaluatedProperties", Draft::V2019))
            created(node.logic).unevaluated_properties = schema(value);
    }

    void read_string(Node& node, const OrderedJson& value) {
        if (is("minLength")) created(node.string).length.min = count(value);
        if (is("maxLength")) created(node.string).length.max = count(value);
        if (is("pattern") && expect(value.is_string(), "a string", value))
            created(node.string).pattern = pattern(text_of(value));
        if (is("format")) {
            created(node.string);
            warn(
                "is not checked here or elsewhere in the schema, neither in records nor between "
                "versions; use \"pattern\" to restrict a string");
        }
    }

    void read_number(Node& node, const OrderedJson& value) {
        if (is("minimum")) created(node.number).inclusive.min = number(value);
        if (is("maximum")) created(node.number).inclusive.max = number(value);
        if (is("exclusiveMinimum"))
            created(node.number).exclusive.min = exclusive_limit(value, "minimum");
        if (is("exclusiveMaximum"))
            created(node.number).exclusive.max = exclusive_limit(value, "maximum");
        if (is("multipleOf") &&
            expect(value.is_number() && number_of(value) > 0, "a positive number", value))
            created(node.number).multiple_of = &value;
    }

    /// In draft 4 it is a flag on the inclusive limit.
    const OrderedJson* exclusive_limit(const OrderedJson& value, std::string_view inclusive) {
        if (!value.is_boolean()) return number(value);
        const OrderedJson* limit = find_member(*schema_, inclusive);
        return value.get<bool>() && limit && limit->is_number() ? limit : nullptr;
    }

    void read_array(Node& node, const OrderedJson& value) {
        if (is("prefixItems", Draft::V2019) || (is("items") && value.is_array())) {
            created(node.array).tuple = schemas(value);
            node.array->is_tuple = true;
        } else if (is("items")) {
            ArrayRules& rules = created(node.array);
            (has_prefix_items() ? rules.additional : rules.all_items) = schema(value);
        }
        if (is("additionalItems") && !has_prefix_items())
            created(node.array).additional = schema(value);
        if (is("contains", Draft::V6)) created(node.array).contains = schema(value);
        if (is("minContains", Draft::V2019)) created(node.array).contains_count.min = count(value);
        if (is("maxContains", Draft::V2019)) created(node.array).contains_count.max = count(value);
        if (is("minItems")) created(node.array).size.min = count(value);
        if (is("maxItems")) created(node.array).size.max = count(value);
        if (is("uniqueItems") && expect(value.is_boolean(), "true or false", value))
            created(node.array).unique = value.get<bool>();
    }

    bool has_prefix_items() const {
        return draft_ >= Draft::V2019 && find_member(*schema_, "prefixItems");
    }

    void read_object(Node& node, const OrderedJson& value) {
        if (is("properties") || is("patternProperties") || is("dependencies") ||
            is("dependentRequired", Draft::V2019) || is("dependentSchemas", Draft::V2019)) {
            ObjectRules& rules = created(node.object);
            if (!expect(value.is_object(), "an object", value)) return;
            for (const auto& [name, member] : members(value)) read_named(rules, name, member);
        }
        if (is("additionalProperties")) created(node.object).additional = schema(value);
        if (is("propertyNames", Draft::V6)) created(node.object).property_names = schema(value);
        if (is("required")) created(node.object).required = names(value);
        if (is("minProperties")) created(node.object).size.min = count(value);
        if (is("maxProperties")) created(node.object).size.max = count(value);
    }

    void read_named(ObjectRules& rules, std::string_view name, const OrderedJson& value) {
        if (is("dependentRequired") || (is("dependencies") && value.is_array())) {
            rules.dependent_names[name] = names(value);
        } else if (!is_schema(value)) {
            if (is_strict())
                reject(
                    fmt::format("must have a schema for {}, such as {{\"type\": \"string\"}}, "
                                "not {}",
                                quoted_name(name), json_excerpt(value)));
        } else if (is("patternProperties")) {
            rules.patterns.emplace_back(pattern(name), node_for(value));
        } else {
            (is("properties") ? rules.properties : rules.dependent_schemas)[name] = node_for(value);
        }
    }

    const Node* schema(const OrderedJson& value) {
        return expect(is_schema(value), "a schema (an object or a boolean)", value)
                   ? node_for(value)
                   : nullptr;
    }

    Nodes schemas(const OrderedJson& value) {
        Nodes nodes;
        if (!expect(value.is_array(), "an array of schemas", value)) return nodes;
        for (const OrderedJson& element : elements(value))
            if (expect(is_schema(element), "an array of schemas", value))
                nodes.push_back(node_for(element));
        return nodes;
    }

    Names names(const OrderedJson& value) {
        Names names;
        if (!expect(value.is_array(), "an array of property names", value)) return names;
        for (const OrderedJson& element : elements(value))
            if (expect(element.is_string(), "an array of property names", value))
                names.insert(text_of(element));
        return names;
    }

    const OrderedJson* number(const OrderedJson& value) {
        return expect(value.is_number(), "a number", value) ? &value : nullptr;
    }

    const OrderedJson* count(const OrderedJson& value) {
        const bool valid = is_integer(value) && number_of(value) >= 0;
        return expect(valid, "an integer of 0 or more", value) ? &value : nullptr;
    }

    const Pattern* pattern(std::string_view text) {
        const Pattern& pattern = graph_.patterns.add(text);
        if (pattern.malformed && is_strict())
            reject("has an invalid regular expression: " + pattern.problem);
        return &pattern;
    }

    bool expect(bool valid, std::string_view expected, const OrderedJson& value) {
        if (!valid && is_strict())
            reject(fmt::format("must be {}, not {}", expected, json_excerpt(value)));
        return valid;
    }

    /// Whether a fault in the current node is the error to report.
    bool is_strict() const {
        return error_.ok() && strictness_ == Strictness::New &&
               !documents_.is_in_reference(*schema_);
    }

    void reject(const std::string& fault) {
        error_ = base::invalid(
            fmt::format("{}: \"{}\" {}", documents_.location(*schema_), keyword_, fault));
    }

    void warn(std::string_view problem) {
        if (graph_.unchecked.contains(keyword_)) return;
        graph_.unchecked[keyword_] =
            fmt::format("{}: \"{}\" {}", documents_.location(*schema_), keyword_, problem);
    }

    Graph& graph_;
    Documents& documents_;
    const Strictness strictness_;
    std::map<const OrderedJson*, const Node*> nodes_;
    base::Status error_;
    const OrderedJson* schema_ = nullptr;
    Draft draft_ = Draft::V7;
    std::string_view keyword_;
};

base::Status add_document(Graph& graph, Documents& documents, std::string_view name,
                          std::string_view text, const Limits& limits) {
    ASSIGN_OR_RETURN(OrderedJson document, parse_json(text, {limits.max_depth, limits.max_nodes}));
    if (!is_schema(document))
        return base::invalid("a JSON Schema is an object or a boolean, not " +
                             json_excerpt(document));
    return documents.add(name, graph.documents.emplace_back(std::move(document)));
}

}  // namespace

base::Result<std::unique_ptr<const Graph>> compile(const SchemaSource& source,
                                                   const Limits& limits) {
    auto graph = std::make_unique<Graph>();
    Documents documents;
    RETURN_IF_ERROR(add_document(*graph, documents, "", source.text, limits));
    for (const ResolvedReference& reference : source.references) {
        const base::Status added =
            add_document(*graph, documents, reference.name, reference.text, limits);
        if (!added.ok())
            return base::Status(
                added.code(),
                fmt::format("reference {}: {}", quoted_name(reference.name), base::message(added)));
    }
    RETURN_IF_ERROR(Compiler(*graph, documents, source.strictness).run());
    return graph;
}

}  // namespace registry::json_schema
