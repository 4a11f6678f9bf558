#include "cli/schemas/import_plan.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ranges>
#include <utility>

#include "cli/schemas/changes.h"
#include "services/registry/core/subject.h"
#include "services/registry/remote/loader.h"

namespace cli {
namespace {

namespace remote = registry::remote;
using Kind = ImportStep::Kind;
using remote::version_text;

std::string scope_text(const std::string& scope) { return scope.empty() ? "the registry" : scope; }

std::string context_scope(std::string_view subject) {
    return registry::in_context(registry::context_of(subject), "");
}

bool is_reservation(const SubjectVersion& name) {
    return registry::name_in_context(name.subject) == kReservationSubject;
}

base::Result<registry::SchemaPtr> parse_in(const RegistrySnapshot& snapshot,
                                           const RegisteredSchema& schema) {
    return remote::load_schema(
        schema, [&](const SubjectVersion& name) -> base::Result<RegisteredSchema> {
            const auto found = snapshot.versions.find(name);
            if (found != snapshot.versions.end()) return found->second;
            return base::not_found("it refers to " + version_text(name) + ", which is missing");
        });
}

RegistryRequest registration(const RegisteredSchema& schema) {
    return upload_request(remote::subject_path(schema.name.subject) + "/versions", schema);
}

class ImportPlanner {
  public:
    ImportPlanner(const RegistrySnapshot& source, const RegistrySnapshot& target)
        : source_(source), target_(target) {}

    ImportPlan plan() &&;

  private:
    void find_conflicts();
    bool same_schema(const RegisteredSchema& in_source, const RegisteredSchema& in_target) const;
    std::vector<const RegisteredSchema*> dependencies_first() const;
    void plan_versions();
    void plan_reservations();
    void plan_config(const std::string& scope, const ScopeSettings& wanted);
    /// Adds a step that changes `scope`, after those that put it into the mode IMPORT.
    void add_change(const std::string& scope, ImportStep);
    void set_mode(Kind, const std::string& scope, const std::string& mode);
    ScopeSettings target_settings(const std::string& scope) const;
    /// Then the default context needs settings of its own: those that it reports may be inherited.
    bool changes_global_scope() const;

    const RegistrySnapshot& source_;
    const RegistrySnapshot& target_;
    std::map<std::string, std::string> modes_;  // of the target, after the steps so far
    ImportPlan plan_;
};

ImportPlan ImportPlanner::plan() && {
    for (const auto& [scope, settings] : target_.scopes) modes_[scope] = settings.mode;
    if (changes_global_scope()) modes_[""].clear();
    find_conflicts();
    if (!plan_.conflicts.empty()) return std::move(plan_);
    plan_versions();
    plan_reservations();
    for (const auto& [scope, settings] : source_.scopes) plan_config(scope, settings);
    // Each scope comes before the scopes that contain it, so the registry's mode is the last.
    for (const auto& [scope, settings] : std::views::reverse(source_.scopes))
        set_mode(Kind::set_mode, scope, settings.mode);
    return std::move(plan_);
}

bool ImportPlanner::same_schema(const RegisteredSchema& in_source,
                                const RegisteredSchema& in_target) const {
    if (in_source.type != in_target.type || in_source.references != in_target.references ||
        in_source.metadata != in_target.metadata || in_source.rule_set != in_target.rule_set)
        return false;
    if (in_source.text == in_target.text) return true;
    // Registries print the same schema in different ways.
    const auto a = parse_in(source_, in_source), b = parse_in(target_, in_target);
    return a.ok() && b.ok() && (*a)->normalized_text() == (*b)->normalized_text();
}

void ImportPlanner::find_conflicts() {
    std::map<std::pair<std::string_view, int32_t>, const RegisteredSchema*> target_ids;
    for (const auto& [name, schema] : target_.versions) {
        if (is_reservation(name)) continue;
        target_ids[{registry::context_of(name.subject), schema.id}] = &schema;
        if (!source_.versions.contains(name)) ++plan_.target_only;
    }
    for (const auto& [name, schema] : source_.versions) {
        const auto present = target_.versions.find(name);
        const auto owner = target_ids.find({registry::context_of(name.subject), schema.id});
        std::string cause;
        if (present != target_.versions.end() && present->second.id != schema.id)
            cause =
                fmt::format("its id is {}, but {} in the target", schema.id, present->second.id);
        else if (owner != target_ids.end() && !same_schema(schema, *owner->second))
            cause = fmt::format("in the target, its id {} belongs to another schema, of {}",
                                schema.id, version_text(owner->second->name));
        else if (present == target_.versions.end())
            cause = base::message(parse_in(source_, schema).status());
        else if (present->second.deleted && !schema.deleted) cause = "it is deleted in the target";
        if (!cause.empty()) plan_.conflicts.push_back(version_text(name) + ": " + cause);
    }
}

/// Each version comes after those that it refers to, and after the earlier ones of its subject.
std::vector<const RegisteredSchema*> ImportPlanner::dependencies_first() const {
    using Position = decltype(source_.versions)::const_iterator;
    const auto& all = source_.versions;
    std::vector<const RegisteredSchema*> out;
    std::set<const RegisteredSchema*> visited;
    std::vector<std::pair<Position, bool>> stack;  // true: its dependencies are done
    for (auto start = all.begin(); start != all.end(); ++start) {
        for (stack.emplace_back(start, false); !stack.empty();) {
            const auto [at, is_ready] = stack.back();
            stack.pop_back();
            const RegisteredSchema& schema = at->second;
            if (is_ready) out.push_back(&schema);
            if (!visited.insert(&schema).second) continue;
            stack.emplace_back(at, true);
            for (const auto& reference : schema.references)
                if (const auto found = all.find(schema.resolve(reference)); found != all.end())
                    stack.emplace_back(found, false);
            if (at != all.begin() && std::prev(at)->first.subject == at->first.subject)
                stack.emplace_back(std::prev(at), false);
        }
    }
    return out;
}

void ImportPlanner::plan_versions() {
    std::set<SubjectVersion> referenced;
    for (const auto& [name, schema] : source_.versions)
        for (const auto& reference : schema.references)
            referenced.insert(schema.resolve(reference));
    const auto remove = [this](const SubjectVersion& name) {
        add_change(name.subject, {Kind::remove,
                                  "soft-delete " + version_text(name),
                                  {{"DELETE", remote::version_path(name)}}});
    };
    std::vector<SubjectVersion> deferred;
    for (const RegisteredSchema* schema : dependencies_first()) {
        const SubjectVersion& name = schema->name;
        const auto present = target_.versions.find(name);
        if (present == target_.versions.end())
            add_change(name.subject,
                       {Kind::copy,
                        fmt::format("copy {} with id {}", version_text(name), schema->id),
                        {registration(*schema)}});
        else if (present->second.deleted) continue;
        else if (schema->deleted) ++plan_.deleted_in_target;
        if (!schema->deleted) continue;
        // At once if possible: a later version may have the same schema.
        if (referenced.contains(name)) deferred.push_back(name);
        else remove(name);
    }
    for (const SubjectVersion& name : std::views::reverse(deferred)) remove(name);
}

/// Records in topics may still have the ids of permanently deleted schemas, so the target must not
/// give those ids to new ones.
void ImportPlanner::plan_reservations() {
    std::map<std::string, int32_t> used = target_.highest_ids;
    for (const auto& [name, schema] : source_.versions) {
        int32_t& highest = used[std::string(registry::context_of(name.subject))];
        highest = std::max(highest, schema.id);
    }
    for (const auto& [context, id] : source_.highest_ids) {
        const std::string subject = registry::in_context(context, kReservationSubject);
        const std::string path = remote::subject_path(subject);
        const std::vector<RegistryRequest> removal{{"DELETE", path},
                                                   {"DELETE", path + "?permanent=true"}};
        const auto left = target_.versions.lower_bound({subject, 0});
        if (left != target_.versions.end() && left->first.subject == subject)
            add_change(subject, {Kind::reserve, "delete " + subject, removal});
        if (used[context] >= id) continue;
        const RegisteredSchema placeholder{
            .name = {subject, id},
            .id = id,
            .text = fmt::format(R"({{"type":"record","name":"Reserved{}","fields":[]}})", id)};
        add_change(subject, {Kind::reserve,
                             fmt::format("reserve the ids up to {} in context {}", id, context),
                             {registration(placeholder), removal[0], removal[1]}});
    }
}

void ImportPlanner::plan_config(const std::string& scope, const ScopeSettings& wanted) {
    const auto present = target_settings(scope).config;
    std::map<std::string, std::string> fields;
    bool differs = scope.empty() && !wanted.config.empty() && changes_global_scope();
    for (const auto& [field, value] : wanted.config) {
        if (!is_supported_config(field)) {
            plan_.omissions.push_back(field + " of " + scope_text(scope));
            continue;
        }
        fields[field] = value;
        differs |= !present.contains(field) || present.at(field) != value;
    }
    const RegistryRequest update = config_request(scope, fields);
    if (differs)
        add_change(
            scope,
            {Kind::configure, "configure " + scope_text(scope) + ": " + update.body, {update}});
    else if (fields.empty() && !present.empty() && !scope.empty())
        add_change(
            scope,
            {Kind::configure, "delete the configuration of " + scope, {{"DELETE", update.path}}});
}

void ImportPlanner::add_change(const std::string& scope, ImportStep step) {
    // This also keeps clients from taking ids that are still to be imported.
    set_mode(Kind::unlock, "", "IMPORT");
    set_mode(Kind::unlock, context_scope(scope), "IMPORT");  // other contexts don't inherit it
    if (!modes_[scope].empty()) set_mode(Kind::unlock, scope, "IMPORT");
    plan_.steps.push_back(std::move(step));
}

void ImportPlanner::set_mode(Kind kind, const std::string& scope, const std::string& mode) {
    if (std::exchange(modes_[scope], mode) == mode) return;
    const std::string path = remote::scope_path("mode", scope);
    if (mode.empty())
        plan_.steps.push_back({kind, "delete the mode of " + scope, {{"DELETE", path}}});
    else
        plan_.steps.push_back({kind,
                               "set the mode of " + scope_text(scope) + " to " + mode,
                               {{"PUT", path + "?force=true", Json{{"mode", mode}}.dump()}}});
}

ScopeSettings ImportPlanner::target_settings(const std::string& scope) const {
    const auto found = target_.scopes.find(scope);
    return found == target_.scopes.end() ? ScopeSettings() : found->second;
}

bool ImportPlanner::changes_global_scope() const {
    const auto found = source_.scopes.find(std::string(registry::kGlobalScope));
    if (found == source_.scopes.end()) return false;
    const ScopeSettings present = target_settings(found->first);
    const auto differs = [&](const auto& field) {
        const auto same = present.config.find(field.first);
        return is_supported_config(field.first) && (same == present.config.end() || *same != field);
    };
    return present.mode != found->second.mode || std::ranges::any_of(found->second.config, differs);
}

}  // namespace

size_t ImportPlan::count(ImportStep::Kind kind) const {
    return static_cast<size_t>(std::ranges::count(steps, kind, &ImportStep::kind));
}

ImportPlan plan_import(const RegistrySnapshot& source, const RegistrySnapshot& target) {
    return ImportPlanner(source, target).plan();
}

base::Status apply_import_step(RegistryClient& client, const ImportStep& step) {
    for (const RegistryRequest& request : step.requests) {
        const base::Status status = client.call(request).status();
        if (status.ok() || (request.method == "DELETE" && absl::IsNotFound(status))) continue;
        return {status.code(), "can't " + step.description + ": " + base::message(status)};
    }
    return base::ok();
}

}  // namespace cli
