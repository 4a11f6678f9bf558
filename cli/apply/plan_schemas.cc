#include <fmt/core.h>

#include <algorithm>

#include "cli/apply/plan.h"
#include "cli/schemas/changes.h"
#include "cli/schemas/import_plan.h"
#include "cli/schemas/memory_registry.h"

namespace cli::apply {
namespace {

using registry::kLatest;

/// Makes the changes in a copy of the registry, and records those that have an effect. The real one
/// can't check a schema against levels, versions and references that don't exist yet.
class SchemaPlanner {
  public:
    SchemaPlanner(const PlanInput& in, Plan& plan) : in_(in), plan_(plan) {
        for (const auto& [name, schema] : in.current.registry.versions)
            if (!schema.deleted) existing_.insert(name.subject);
    }

    void run() {
        if (!plan_.problems.check("can't check the schemas", copy_registry())) return;
        for (const auto& [scope, subject] : in_.wanted.subjects) plan_config(scope, subject);
        plan_versions();
        plan_deletions();
    }

  private:
    base::Status copy_registry() {
        const ImportPlan import = plan_import(in_.current.registry, {});
        if (!import.conflicts.empty()) return base::precondition(import.conflicts.front());
        for (const ImportStep& step : import.steps) RETURN_IF_ERROR(apply_import_step(copy_, step));
        return base::ok();
    }

    void plan_config(const std::string& scope, const SubjectSpec& wanted) {
        const auto& scopes = in_.current.registry.scopes;
        auto fields = diff_settings(scopes.contains(scope) ? scopes.at(scope).config : Settings(),
                                    wanted.config, false);
        if (fields.empty()) return;
        for (FieldChange& field : fields)
            for (auto* json : {&field.from, &field.to})
                if (*json) std::erase(**json, '"');
        plan_.problems.check(wanted.source,
                             copy_.call(config_request(scope, wanted.config)).status());
        plan_.changes.push_back({Action::update, "schema", scope_name(scope), wanted.source,
                                 SubjectUpdate{scope, wanted.config}, std::move(fields)});
    }

    /// Each version comes after those that it refers to, and after the earlier ones of its subject.
    void plan_versions() {
        for (bool has_progress = true; std::exchange(has_progress, false);)
            for (const auto& [name, subject] : in_.wanted.subjects)
                while (plan_next_version(name, subject)) has_progress = true;
        for (const auto& [name, subject] : in_.wanted.subjects) {
            const auto& numbers = numbers_[name];
            if (numbers.size() < subject.versions.size())
                plan_.problems.add(subject.versions[numbers.size()].source,
                                   "the references of " + name + " lead to a cycle; remove one");
            else if (!numbers.empty()) note_if_outdated({name, numbers.back()});
        }
    }

    bool plan_next_version(const std::string& name, const SubjectSpec& subject) {
        if (numbers_[name].size() == subject.versions.size()) return false;
        VersionSpec next = subject.versions[numbers_[name].size()];
        for (registry::Reference& reference : next.schema.references) {
            const auto number = number_of(next.schema.resolve(reference));
            if (!number) return false;
            reference.version = *number;
        }
        const auto number = plan_registration(next);
        plan_.problems.check(next.source, number.status());
        numbers_[name].push_back(number.value_or(kLatest));
        return true;
    }

    /// Translates a version in the files to the registry's. Nothing if it is not registered yet.
    std::optional<int32_t> number_of(const SubjectVersion& name) {
        const auto subject = in_.wanted.subjects.find(name.subject);
        if (subject == in_.wanted.subjects.end()) return name.version;
        const auto& versions = subject->second.versions;
        const auto& numbers = numbers_[name.subject];
        for (size_t i = versions.size(); i-- > 0;)
            if (name.version == kLatest || versions[i].schema.name == name)
                return i < numbers.size() ? std::optional(numbers[i]) : std::nullopt;
        // The files may be about to create it without giving it a number.
        if (numbers.size() == versions.size() || copy_.version(name, Deleted::included).ok())
            return name.version;
        return std::nullopt;
    }

    /// Returns the version's number.
    base::Result<int32_t> plan_registration(const VersionSpec& wanted) {
        Registration step{wanted.schema};
        const std::string& subject = wanted.schema.name.subject;
        const auto previous = copy_.version({subject}, Deleted::excluded);
        auto result = register_schema(copy_, step.schema);
        // An exported history may date from a more lenient level.
        step.force = exit_code(result.status()) == Exit::unmet && !existing_.contains(subject) &&
                     wanted.schema.name.version != kLatest;
        if (step.force) {
            plan_.risks.push_back(fmt::format("this registers {} despite its level. {}",
                                              version_text(step.schema.name),
                                              base::message(result.status())));
            result = register_schema(copy_, step.schema, {.force = true});
        }
        RETURN_IF_ERROR(result.status());
        if (result->existed) return result->version;
        step.schema.name.version = result->version;
        Change change{previous.ok() ? Action::update : Action::create, "schema", subject,
                      wanted.source, step};
        FieldChange& field = change.fields.emplace_back(
            FieldChange{"version", std::nullopt, std::to_string(result->version)});
        if (previous.ok()) {
            ASSIGN_OR_RETURN(const auto stored, copy_.version(step.schema.name, Deleted::excluded));
            field.from = std::to_string(previous->name.version);
            change.diff = registry::remote::diff_schemas(*previous, stored);
        }
        plan_.changes.push_back(std::move(change));
        return result->version;
    }

    void note_if_outdated(const SubjectVersion& declared) {
        const auto latest = copy_.version({declared.subject}, Deleted::excluded);
        if (latest.ok() && latest->name != declared)
            plan_.notes.push_back(
                fmt::format("the files have {}, but version {} stays the latest; "
                            "to roll back, use moldau schema delete --version",
                            version_text(declared), latest->name.version));
    }

    /// A subject can be deleted only after those that refer to it.
    void plan_deletions() {
        std::map<std::string, base::Status> pending;
        for (const std::string& name : existing_)
            if (!in_.wanted.subjects.contains(name) && in_.pruning.covers("schemas", name))
                pending[name] = base::ok();
        do {
            for (auto& [name, status] : pending) {
                status = delete_schema(copy_, name);
                if (status.ok())
                    plan_.changes.push_back(
                        {Action::remove, "schema", name, "", SubjectDeletion{}});
            }
        } while (std::erase_if(pending, [](const auto& entry) { return entry.second.ok(); }) > 0);
        for (const auto& [name, status] : pending)
            plan_.problems.check("can't prune " + name, status);
    }

    const PlanInput& in_;
    Plan& plan_;
    MemoryRegistry registry_;
    RegistryClient copy_ = registry_.client();
    std::set<std::string> existing_;  // the subjects that have versions in the real registry
    /// By subject, the registry's numbers of the declared versions so far.
    std::map<std::string, std::vector<int32_t>> numbers_;
};

}  // namespace

void plan_schemas(const PlanInput& in, Plan& plan) {
    if (!in.wanted.subjects.empty()) SchemaPlanner(in, plan).run();
}

}  // namespace cli::apply
