#include <fmt/core.h>

#include <algorithm>

#include "services/registry/formats/json/comparison.h"

/// `unevaluatedProperties` and `unevaluatedItems` apply to what no other schema of the same value
/// has evaluated. So besides their own schemas, the reader must evaluate all that the writer does.
namespace registry::json_schema {
namespace {

const Node* unevaluated_of(const Node& node, Kind kind) {
    const LogicRules& logic = or_empty(node.logic);
    return kind == Kind::UnevaluatedItems ? logic.unevaluated_items : logic.unevaluated_properties;
}

/// The schema by which a node evaluates all remaining items or properties, if it has one. That of
/// `root` is the one being compared.
const Node* catch_all_of(const Node& node, const Node* root, Kind kind) {
    const Node* own = kind == Kind::UnevaluatedItems ? or_empty(node.array).rest()
                                                     : or_empty(node.object).additional;
    return own || &node == root ? own : unevaluated_of(node, kind);
}

bool has_same_unresolved_ref(const Node& a, const Node& b) {
    return b.unresolved_ref && text_of(*a.unresolved_ref) == text_of(*b.unresolved_ref);
}

}  // namespace

void Comparison::compare_unevaluated(Shape w, Shape r) {
    const bool of_items = r.kind == Kind::UnevaluatedItems;
    const Extras& extras = of_items ? kExtraItems : kExtraProperties;
    const bool may_narrow = !of_items && is_lenient();
    const Shape rest = shape_of(unevaluated_of(*r.node, r.kind));
    compare_extras(shape_of(unevaluated_of(*w.node, w.kind)), rest, extras, may_narrow);
    if (rest.kind == Kind::Anything || (may_narrow && rest.kind == Kind::Nothing)) return;
    const Gap gap = find_gap(*w.node, applied_schemas(*r.node, Applied::Always, budget_), w, rest);
    if (!gap) return;
    fail(of_items ? "UNEVALUATED_ITEMS_EXTENDED" : "UNEVALUATED_PROPERTIES_EXTENDED", *gap,
         "{1} has a schema for this, where {0} may apply \"{2}\"",
         {"keep it, under the same conditions", "remove it"}, shape_name(r));
}

Comparison::Gap Comparison::find_gap(const Node& w, const Nodes& applied, Shape closed,
                                     Shape rest) {
    const Kind kind = closed.kind;
    const bool of_items = kind == Kind::UnevaluatedItems;
    std::string any_step((of_items ? kExtraItems : kExtraProperties).step);
    too_deep_ |= depth_ >= kMaxComparisonDepth;
    if (too_deep_ || !budget_.spend(applied.size())) return any_step;
    for (const Node* node : applied)
        if (catch_all_of(*node, applied.front(), kind)) return std::nullopt;
    for (const Node* node : applied_schemas(w, Applied::Always, budget_)) {
        if (!budget_.spend(applied.size())) return any_step;
        const Node* catch_all = catch_all_of(*node, closed.node, kind);
        if (catch_all && !fits(shape_of(catch_all), rest)) return any_step;
        const auto same_ref = [&](const Node* r) { return has_same_unresolved_ref(*node, *r); };
        if (node->unresolved_ref && std::ranges::none_of(applied, same_ref)) return any_step;
        if (Gap gap = of_items ? find_item_gap(or_empty(node->array), applied, rest)
                               : find_property_gap(or_empty(node->object), applied, rest))
            return gap;
        for (const Branch& branch : conditional_branches(*node)) {
            ++depth_;
            Gap gap = find_branch_gap(branch, applied, closed, rest);
            --depth_;
            if (gap) return gap;
        }
    }
    return std::nullopt;
}

/// A branch of the reader helps if it applies whenever the writer's does.
Comparison::Gap Comparison::find_branch_gap(const Branch& w, const Nodes& applied, Shape closed,
                                            Shape rest) {
    Nodes extended = applied;
    std::set<const Node*> seen(applied.begin(), applied.end());
    for (const Node* node : applied) {
        for (const Branch& r : conditional_branches(*node)) {
            if (!budget_.spend()) return std::string();
            if (seen.contains(r.schema) || !implies(w, r)) continue;
            for (const Node* more : applied_schemas(*r.schema, Applied::Always, budget_))
                if (seen.insert(more).second) extended.push_back(more);
        }
    }
    return find_gap(*w.schema, extended, closed, rest);
}

bool Comparison::implies(const Branch& w, const Branch& r) {
    if (!w.condition || !r.condition) return w.condition == r.condition && w.property == r.property;
    if (w.negated != r.negated) return false;
    return w.negated ? fits_exactly(r.condition, w.condition)
                     : fits_exactly(w.condition, r.condition);
}

Comparison::Gap Comparison::find_property_gap(const ObjectRules& w, const Nodes& applied,
                                              Shape rest) {
    for (const auto& property : w.properties) {
        const auto evaluates = [&](const Node* r) {
            return or_empty(r->object).properties.contains(property.first);
        };
        if (!budget_.spend(steps_for(property.first) * applied.size()) ||
            (std::ranges::none_of(applied, evaluates) && !fits(shape_of(property.second), rest)))
            return property_step(property.first);
    }
    if (w.patterns.empty()) return std::nullopt;
    Names patterns;
    for (const Node* r : applied)
        for (const auto& entry : or_empty(r->object).patterns)
            if (budget_.spend(steps_for(entry.first->text))) patterns.insert(entry.first->text);
    for (const auto& [pattern, schema] : w.patterns)
        if (!budget_.spend(steps_for(pattern->text)) ||
            (!patterns.contains(pattern->text) && !fits(shape_of(schema), rest)))
            return pattern_step(pattern->text);
    return std::nullopt;
}

Comparison::Gap Comparison::find_item_gap(const ArrayRules& w, const Nodes& applied, Shape rest) {
    size_t listed = 0;
    for (const Node* r : applied) listed = std::max(listed, or_empty(r->array).tuple.size());
    for (size_t i = listed; i < w.tuple.size(); ++i)
        if (!budget_.spend() || !fits(shape_of(w.tuple[i]), rest)) return fmt::format("[{}]", i);
    if (!w.contains || fits(shape_of(w.contains), rest)) return std::nullopt;
    for (const Node* r : applied) {
        const Node* contains = or_empty(r->array).contains;
        if (contains && fits_exactly(w.contains, contains)) return std::nullopt;
    }
    return "(contains)";
}

}  // namespace registry::json_schema
