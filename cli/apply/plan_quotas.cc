#include <fmt/format.h>

#include "cli/apply/plan.h"

namespace cli::apply {
namespace {

Settings limit_texts(const QuotaSpec& quota) {
    Settings out;
    for (const auto& [key, limit] : quota.limits) out[key] = fmt::to_string(limit);
    return out;
}

void plan_quota(const PlanInput& in, const rights::QuotaEntity& entity, const QuotaSpec& wanted,
                Plan& plan) {
    const bool exists = in.current.quotas.contains(entity);
    auto fields = diff_settings(exists ? limit_texts(in.current.quotas.at(entity)) : Settings(),
                                limit_texts(wanted), in.pruning.covers("quotas", entity));
    if (fields.empty()) return;
    QuotaAlteration alteration{quota_parts(entity), {}};
    for (const FieldChange& field : fields)
        alteration.ops.push_back(
            {field.name, field.to ? wanted.limits.at(field.name) : 0, !field.to});
    Action action = exists ? Action::update : Action::create;
    if (wanted.limits.empty()) action = Action::remove;
    const std::string name = quota_entity_text(alteration.entity);
    for (const FieldChange& field : fields)
        if (action == Action::update && !field.to)
            plan.risks.push_back("this deletes the " + field.name + " of " + name);
    if (!exists && entity.user.value_or("").starts_with("User:"))
        plan.risks.push_back(wanted.source +
                             ": a quota takes a user's name, not a principal; omit 'User:'");
    if (!exists && (entity.user == "*" || entity.client_id == "*"))
        plan.risks.push_back(wanted.source + ": * is not a wildcard in a quota; write <default>");
    plan.changes.push_back({action, "quota", name, wanted.source, alteration, std::move(fields)});
}

}  // namespace

void plan_quotas(const PlanInput& in, Plan& plan) {
    for (const auto& [entity, quota] : in.wanted.quotas) plan_quota(in, entity, quota, plan);
    for (const auto& [entity, quota] : in.current.quotas)
        if (!in.wanted.quotas.contains(entity)) plan_quota(in, entity, {}, plan);
}

}  // namespace cli::apply
