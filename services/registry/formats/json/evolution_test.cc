// After the verdict "compatible", every record that the writer's schema accepts must be valid under
// the reader's. A seed generates a schema and edits of it. Names, numbers and texts come from short
// lists, so that random records often hit the difference between two schemas.
#include <nlohmann/json.hpp>
#include <optional>

#include "common/base/sim/exemption.h"
#include "common/base/sim/seed_tests.h"
#include "common/base/sim/world.h"
#include "services/registry/formats/json/testing.h"

namespace registry::json_schema {
namespace {

using Json = nlohmann::json;

base::sim::Exemption required_with_default("properties with a default that became required", 10);
base::sim::Exemption overlapping_branches("records that match two branches, with a warning", 50);

enum class Operand : uint8_t {
    Schema,
    Schemas,
    SchemasByName,
    SchemasByPattern,
    NamesByName,
    Names,
    Types,
    Value,
    Values,
    Count,
    Number,
    Pattern,
    Flag,
    Reference,
};

struct Keyword {
    const char* name;
    Operand operand;
};
using Keywords = std::vector<Keyword>;

/// Those of one topic affect each other, so a schema draws most of its keywords from one. The
/// common ones are listed twice.
const std::array<Keywords, 5> kTopics = {{
    {{"properties", Operand::SchemasByName},
     {"properties", Operand::SchemasByName},
     {"patternProperties", Operand::SchemasByPattern},
     {"additionalProperties", Operand::Schema},
     {"unevaluatedProperties", Operand::Schema},
     {"unevaluatedProperties", Operand::Schema},
     {"propertyNames", Operand::Schema},
     {"required", Operand::Names},
     {"required", Operand::Names},
     {"dependentRequired", Operand::NamesByName},
     {"dependentSchemas", Operand::SchemasByName},
     {"dependencies", Operand::NamesByName},
     {"minProperties", Operand::Count},
     {"maxProperties", Operand::Count}},
    {{"prefixItems", Operand::Schemas},
     {"items", Operand::Schema},
     {"items", Operand::Schemas},
     {"additionalItems", Operand::Schema},
     {"unevaluatedItems", Operand::Schema},
     {"contains", Operand::Schema},
     {"contains", Operand::Schema},
     {"minContains", Operand::Count},
     {"maxContains", Operand::Count},
     {"minItems", Operand::Count},
     {"maxItems", Operand::Count},
     {"uniqueItems", Operand::Flag}},
    {{"minimum", Operand::Number},
     {"maximum", Operand::Number},
     {"exclusiveMinimum", Operand::Number},
     {"exclusiveMaximum", Operand::Number},
     {"multipleOf", Operand::Number}},
    {{"minLength", Operand::Count},
     {"maxLength", Operand::Count},
     {"pattern", Operand::Pattern},
     {"format", Operand::Pattern}},
    {{"type", Operand::Types},
     {"type", Operand::Types},
     {"enum", Operand::Values},
     {"const", Operand::Value}},
}};
constexpr size_t kGeneralTopic = 4;
const Keywords kApplicators = {{"allOf", Operand::Schemas}, {"anyOf", Operand::Schemas},
                               {"oneOf", Operand::Schemas}, {"not", Operand::Schema},
                               {"if", Operand::Schema},     {"then", Operand::Schema},
                               {"else", Operand::Schema},   {"$ref", Operand::Reference}};

constexpr std::array kPropertyNames = {"a", "b", "ab"};
constexpr std::array kNamePatterns = {"^a", "^b", "b$", "^ab?"};

std::optional<Operand> operand_of(const std::string& name, const Json& value) {
    if (name == "items") return value.is_array() ? Operand::Schemas : Operand::Schema;
    for (const Keyword& keyword : kApplicators)
        if (name == keyword.name) return keyword.operand;
    for (const Keywords& topic : kTopics)
        for (const Keyword& keyword : topic)
            if (name == keyword.name) return keyword.operand;
    return std::nullopt;
}

std::vector<Json*> subschemas(const std::string& name, Json& value) {
    const std::optional<Operand> operand = operand_of(name, value);
    if (operand == Operand::Schema) return {&value};
    std::vector<Json*> found;
    if (operand == Operand::Schemas || operand == Operand::SchemasByName ||
        operand == Operand::SchemasByPattern)
        for (Json& schema : value) found.push_back(&schema);
    return found;
}

/// A document has one definition, `#/$defs/d`, which may refer to itself.
class Generator {
  public:
    explicit Generator(uint64_t seed) : world_(seed, false), topic_(any_topic()) {}

    Json document() {
        Json root = schema({.depth = 2, .topic = topic_, .may_refer = true}, /*keywords=*/4);
        root["$schema"] = world_.chance(85) ? "https://json-schema.org/draft/2020-12/schema"
                                            : "http://json-schema.org/draft-07/schema#";
        root["$defs"]["d"] = schema({.depth = 1, .topic = topic_}, /*keywords=*/2);
        return root;
    }

    Json edited(Json document) {
        do {
            if (world_.chance(10)) edit(document["$defs"]["d"], {.depth = 1, .topic = topic_});
            else edit(document, {.depth = 2, .topic = topic_, .may_refer = true});
        } while (world_.chance(25));
        return document;
    }

    Json record() { return value(2, world_.chance(85) ? topic_ : any_topic()); }

  private:
    struct Place {
        int depth = 0;
        size_t topic = 0;
        /// False where a reference would lead to itself without descending into the value.
        bool may_refer = false;
    };

    template <class List>
    const typename List::value_type& pick(const List& list) {
        return list[world_.below(std::ssize(list))];
    }

    size_t any_topic() { return pick(std::array<size_t, 8>{0, 0, 0, 0, 1, 1, 2, 3}); }

    Json value(int depth, size_t topic) {
        static const Json scalars = {nullptr, true, 0, 1, 2, 1.5, "", "a", "b", "ab"};
        if (depth == 0 || topic > 1) return scalars[world_.below(std::ssize(scalars))];
        Json container = topic == 0 ? Json::object() : Json::array();
        for (int64_t i = world_.below(4); i > 0; --i) {
            const int inner_depth = world_.chance(20) ? depth - 1 : 0;
            Json member = value(inner_depth, any_topic());
            if (topic == 0) container[pick(kPropertyNames)] = std::move(member);
            else container.push_back(std::move(member));
        }
        return container;
    }

    Json schema(Place place, int64_t keywords) {
        Json made = Json::object();
        if (place.topic < kGeneralTopic && world_.chance(40))
            made["type"] = std::array{"object", "array", "number", "string"}[place.topic];
        if (world_.chance(20)) made["default"] = 0;
        for (int64_t i = world_.below(keywords); i >= 0; --i) add_keyword(made, place);
        return made;
    }

    Json subschema(Place place) {
        if (world_.chance(15)) return world_.chance(30);
        return schema(place, /*keywords=*/2);
    }

    Place inside(Place place, std::string_view keyword) {
        const bool same_value =
            keyword == "dependentSchemas" ||
            std::ranges::any_of(kApplicators, [&](const Keyword& k) { return keyword == k.name; });
        if (same_value) return {place.depth - 1, place.topic, place.may_refer};
        const size_t topic = world_.chance(80) ? 2 + world_.below(3) : any_topic();
        return {place.depth - 1, keyword == "propertyNames" ? 3 : topic, true};
    }

    void add_keyword(Json& schema, Place place) {
        const bool applies = place.depth > 0 && world_.chance(30);
        const bool general = place.depth < 0 || world_.chance(10);
        const Keyword& keyword =
            pick(applies ? kApplicators : kTopics[general ? kGeneralTopic : place.topic]);
        const std::string_view name = keyword.name;
        if (keyword.operand == Operand::Reference && !place.may_refer) return;
        const Place inner = inside(place, name);
        const bool closes = name.starts_with("unevaluated") || name.starts_with("additional");
        schema[keyword.name] =
            closes && world_.chance(60) ? Json(false) : operand(keyword.operand, inner);
        // These have no effect alone.
        if (name == "if") schema["then"] = subschema(inner);
        if ((name == "then" || name == "else") && !schema.contains("if"))
            schema["if"] = subschema(inner);
        if (name.ends_with("Contains") && !schema.contains("contains"))
            schema["contains"] = subschema(inner);
        // This is the same as `additionalProperties` or `items` alone.
        if (name.starts_with("unevaluated") && place.depth > 0 && world_.chance(70))
            schema[pick(std::array{"allOf", "anyOf", "oneOf"})] = evaluating_branches(place);
    }

    Json evaluating_branches(Place place) {
        const Keyword& listing = kTopics[place.topic].front();
        Json branches = Json::array();
        for (int64_t i = world_.below(2); i >= 0; --i) {
            Json branch = schema(inside(place, "allOf"), /*keywords=*/1);
            branch[listing.name] = operand(listing.operand, inside(place, listing.name));
            branches.push_back(std::move(branch));
        }
        return branches;
    }

    Json operand(Operand kind, Place place) {
        switch (kind) {
            case Operand::Schema:
                return subschema(place);
            case Operand::Value:
                return value(0, 0);
            case Operand::Count:
                return world_.below(3);
            case Operand::Number:
                return pick(std::array{0.5, 1.0, 2.0});
            case Operand::Pattern:
                return pick(kNamePatterns);
            case Operand::Flag:
                return world_.chance(70);
            case Operand::Reference:
                return "#/$defs/d";
            default:
                break;
        }
        const bool has_keys = kind == Operand::SchemasByName || kind == Operand::SchemasByPattern ||
                              kind == Operand::NamesByName;
        Json list = has_keys ? Json::object() : Json::array();
        for (int64_t i = world_.below(2); i >= 0; --i) add_element(list, kind, place);
        return list;
    }

    void add_element(Json& list, Operand kind, Place place) {
        static constexpr std::array kTypes = {"null",   "boolean", "integer", "number",
                                              "string", "array",   "object"};
        if (kind == Operand::Schemas) list.push_back(subschema(place));
        if (kind == Operand::Names) list.push_back(pick(kPropertyNames));
        if (kind == Operand::Types) list.push_back(pick(kTypes));
        if (kind == Operand::Values) list.push_back(value(0, 0));
        if (!list.is_object()) return;
        Json& member =
            list[kind == Operand::SchemasByPattern ? pick(kNamePatterns) : pick(kPropertyNames)];
        member = operand(kind == Operand::NamesByName ? Operand::Names : Operand::Schema, place);
    }

    void edit(Json& schema, Place place) {
        if (!schema.is_object()) {
            schema = subschema(place);
            return;
        }
        if (schema.empty() || world_.chance(20)) return add_keyword(schema, place);
        const auto entry = std::next(schema.begin(), world_.below(std::ssize(schema)));
        const std::optional<Operand> kind = operand_of(entry.key(), *entry);
        if (!kind) return add_keyword(schema, place);
        const Place inner = inside(place, entry.key());
        const std::vector<Json*> children = subschemas(entry.key(), *entry);
        if (!children.empty() && world_.chance(55)) edit(*pick(children), inner);
        else if (world_.chance(25)) schema.erase(entry);
        else if (kind == Operand::Schema || !entry->is_structured()) *entry = operand(*kind, inner);
        else if (entry->size() > 1 && world_.chance(40)) entry->erase(entry->begin());
        else add_element(*entry, *kind, inner);
    }

    base::sim::World world_;
    const size_t topic_;
};

/// Which of the two tolerated changes a relaxed schema undoes.
struct Tolerance {
    bool defaults = false;
    bool overlaps = false;
};

void drop_required_with_defaults(Json& schema, const Json& definition) {
    if (!schema.contains("required") || !schema.contains("properties")) return;
    std::erase_if(schema["required"].get_ref<Json::array_t&>(), [&](const Json& name) {
        const Json property = schema["properties"].value(name.get<std::string>(), Json());
        return property.contains("default") ||
               (property.contains("$ref") && definition.contains("default"));
    });
}

void relax(Json& schema, const Json& definition, Tolerance tolerance) {
    if (!schema.is_object()) return;
    if (tolerance.defaults) drop_required_with_defaults(schema, definition);
    for (const auto& entry : schema.items()) {
        const std::string& name = entry.key();
        // Relaxing these could reject more.
        if (name == "not" || name == "if" || (name == "contains" && schema.contains("maxContains")))
            continue;
        for (Json* child : subschemas(name, entry.value())) relax(*child, definition, tolerance);
    }
    if (schema.contains("$ref")) schema["$ref"] = "#/$defs/relaxed";
    if (tolerance.overlaps && schema.contains("oneOf")) {
        schema["allOf"].push_back(Json::object({{"anyOf", schema["oneOf"]}}));
        schema.erase("oneOf");
    }
}

bool is_valid_if_relaxed(Json document, Tolerance tolerance, const std::string& record) {
    const Json definition = document["$defs"]["d"];
    relax(document["$defs"]["relaxed"] = definition, definition, tolerance);
    relax(document, definition, tolerance);
    return violation(parsed(document.dump()), record).empty();
}

struct Version {
    explicit Version(Json json) : document(std::move(json)), schema(parsed(document.dump())) {}

    bool accepts(const std::string& record) {
        const auto [known, added] = verdicts.try_emplace(record);
        if (added) known->second = schema->validate(base::as_bytes(record)).ok();
        return known->second;
    }

    Json document;
    SchemaPtr schema;
    std::map<std::string, bool> verdicts;
};

bool is_compatible(const Version& writer, const Version& reader) {
    Budget budget;
    return reader.schema->incompatibilities(*writer.schema, {}, budget).value().empty();
}

/// Null if none excuses that the reader rejects the record.
base::sim::Exemption* exemption_for(const Version& reader, const std::string& record) {
    if (is_valid_if_relaxed(reader.document, {.defaults = true}, record))
        return &required_with_default;
    const bool warned =
        testing::Value(reader.schema->warnings(), testing::Contains(testing::HasSubstr("oneOf")));
    return warned && is_valid_if_relaxed(reader.document, {true, true}, record)
               ? &overlapping_branches
               : nullptr;
}

struct Totals {
    uint64_t seeds = 0;
    uint64_t compatible = 0;
    uint64_t records = 0;
};

std::string check_change(Version& writer, Version& reader, const std::set<std::string>& records,
                         Totals& totals) {
    if (!is_compatible(writer, reader)) return "";
    ++totals.compatible;
    std::set<base::sim::Exemption*> exemptions;
    for (const std::string& record : records) {
        if (!writer.accepts(record)) continue;
        ++totals.records;
        if (reader.accepts(record)) continue;
        base::sim::Exemption* exemption = exemption_for(reader, record);
        if (!exemption)
            return fmt::format("the change passes\nfrom {}\nto   {}\nbut {} is invalid: {}",
                               writer.document.dump(), reader.document.dump(), record,
                               violation(reader.schema, record));
        if (exemptions.insert(exemption).second) exemption->apply();
    }
    return "";
}

std::string check_seed(uint64_t seed, Totals& totals) {
    constexpr int kEdits = 6;
    constexpr int kRecords = 40;
    ++totals.seeds;
    Generator generator(seed);
    Version original(generator.document());
    if (!is_compatible(original, Version(original.document)))
        return "not compatible with itself: " + original.document.dump();
    std::set<std::string> records;
    for (int i = 0; i < kRecords; ++i) records.insert(generator.record().dump());
    std::string failure;
    for (int i = 0; i < kEdits && failure.empty(); ++i) {
        Version edited(generator.edited(original.document));
        if (edited.document == original.document) continue;
        failure = check_change(original, edited, records, totals);
        if (failure.empty()) failure = check_change(edited, original, records, totals);
    }
    return failure;
}

TEST(JsonEvolution, OldRecordsAreValidAfterACompatibleChange) {
    Totals totals;
    base::sim::expect_each(base::sim::seeds_or(base::sim::share_of(500)),
                           [&](uint64_t seed) { return check_seed(seed, totals); });
    fmt::print("{} compatible changes, {} records\n", totals.compatible, totals.records);
    if (base::sim::seeds_asked()) return;
    // A comparison that refuses every change would pass otherwise.
    EXPECT_GT(totals.compatible, 3 * totals.seeds);
    EXPECT_GT(totals.records, 20 * totals.seeds);
}

}  // namespace
}  // namespace registry::json_schema
