#include "services/registry/formats/json/applicators.h"

#include <set>

namespace registry::json_schema {

std::vector<Branch> conditional_branches(const Node& node) {
    const LogicRules& logic = or_empty(node.logic);
    std::vector<Branch> branches;
    for (const Node* branch : logic.any_of) branches.push_back({branch, branch});
    for (const Node* branch : logic.one_of) branches.push_back({branch, branch});
    if (logic.condition) {
        branches.push_back({logic.condition, logic.condition});
        if (logic.if_true) branches.push_back({logic.if_true, logic.condition});
        if (logic.if_false) branches.push_back({logic.if_false, logic.condition, true});
    }
    for (const auto& [name, schema] : or_empty(node.object).dependent_schemas)
        branches.push_back({.schema = schema, .property = name});
    return branches;
}

Nodes applied_schemas(const Node& node, Applied when, Budget& budget) {
    Nodes found{&node};
    std::set<const Node*> seen{&node};
    const auto add = [&](const Node* next) {
        if (budget.spend() && seen.insert(next).second) found.push_back(next);
    };
    for (size_t next = 0; next < found.size() && budget.spend(); ++next) {
        const Node& from = *found[next];
        if (from.ref) add(from.ref);
        for (const Node* part : or_empty(from.logic).all_of) add(part);
        if (when == Applied::Always) continue;
        for (const Branch& branch : conditional_branches(from)) add(branch.schema);
    }
    return found;
}

}  // namespace registry::json_schema
