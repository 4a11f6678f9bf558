#include "services/registry/formats/json/warnings.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "services/registry/formats/json/applicators.h"

namespace registry::json_schema {
namespace {

constexpr size_t kMaxOverlapWarnings = 5;
/// How deep in an object a property can be that distinguishes two branches.
constexpr size_t kMaxDiscriminatorDepth = 2;
/// In these sets of types, Number stands for the numbers that are no integers.
constexpr uint32_t kAllNumbers = bit(Type::Integer) | bit(Type::Number);

uint32_t types_of_key(std::string_view key) {
    if (key.starts_with('"')) return bit(Type::String);
    if (key.starts_with('{')) return bit(Type::Object);
    if (key.starts_with('[')) return bit(Type::Array);
    if (key == "null") return bit(Type::Null);
    return key == "true" || key == "false" ? bit(Type::Boolean) : kAllNumbers;
}

/// Proves that no value matches all of some schemas, by their types, values and required
/// properties.
class Contradiction {
  public:
    bool gave_up() const { return budget_.exhausted(); }

    bool exists(const Nodes& schemas, size_t depth = 0) {
        Nodes all;
        for (const Node* schema : schemas)
            for (const Node* node : applied_schemas(*schema, Applied::Always, budget_))
                all.push_back(node);
        const uint32_t types = common_types(all);
        if (gave_up() || types == 0) return !gave_up();
        if (types != bit(Type::Object) || depth == kMaxDiscriminatorDepth) return false;
        for (const Node* node : all) {
            for (const std::string_view name : or_empty(node->object).required) {
                if (!budget_.spend(steps_for(name) * all.size())) return false;
                if (exists(schemas_of_property(all, name), depth + 1)) return true;
            }
        }
        return false;
    }

  private:
    uint32_t common_types(const Nodes& nodes) {
        uint32_t types = bit(kTypeNames.size()) - 1;
        std::vector<const Values*> lists;
        for (const Node* node : nodes) {
            if (node->rejects_all) return 0;
            if (node->types)
                types &= node->types | (node->types & bit(Type::Number) ? kAllNumbers : 0);
            if (node->constant) lists.push_back(node->constant.get());
            if (node->enumeration) lists.push_back(node->enumeration.get());
        }
        if (lists.empty()) return types;
        uint32_t of_values = 0;
        for (const std::string& key : *std::ranges::min(lists, {}, &Values::size)) {
            if (!budget_.spend(steps_for(key) * lists.size())) break;
            if (std::ranges::all_of(lists, [&](const Values* list) { return list->contains(key); }))
                of_values |= types_of_key(key);
        }
        return types & of_values;
    }

    static Nodes schemas_of_property(const Nodes& nodes, std::string_view name) {
        Nodes schemas;
        for (const Node* node : nodes) {
            const ObjectRules& rules = or_empty(node->object);
            if (const auto own = rules.properties.find(name); own != rules.properties.end())
                schemas.push_back(own->second);
            else if (rules.additional && rules.patterns.empty())
                schemas.push_back(rules.additional);
        }
        return schemas;
    }

    Budget budget_;
};

/// Confluent's registry lets `oneOf` gain and widen branches, which is how a subject gets a new
/// type of event. That keeps old records valid only if no value matches two branches.
std::optional<std::string> overlap_warning(const Node& node, Contradiction& contradiction) {
    const Nodes& branches = or_empty(node.logic).one_of;
    for (size_t second = 1; second < branches.size(); ++second) {
        for (size_t first = 0; first < second; ++first) {
            if (contradiction.exists({&node, branches[first], branches[second]})) continue;
            return fmt::format(
                "a value may match both {} and {} in a \"oneOf\", and is then invalid. "
                "Compatibility checks don't detect that; use \"anyOf\", or distinguish the "
                "branches by \"type\" or by a required property with a \"const\"",
                json_excerpt(*branches[first]->source), json_excerpt(*branches[second]->source));
        }
    }
    return std::nullopt;
}

}  // namespace

std::vector<std::string> warnings_of(const Graph& graph) {
    std::vector<std::string> warnings;
    for (const auto& entry : graph.unchecked) warnings.push_back(entry.second);
    const size_t limit = warnings.size() + kMaxOverlapWarnings;
    Contradiction contradiction;
    for (const Node& node : graph.nodes) {
        if (warnings.size() == limit) break;
        if (auto warning = overlap_warning(node, contradiction))
            warnings.push_back(*std::move(warning));
    }
    for (const std::string& explanation : graph.patterns.explanations())
        warnings.push_back(fmt::format("{}, {}", explanation, kRecordsAreRejected));
    return warnings;
}

}  // namespace registry::json_schema
