#include "cli/schemas/snapshot.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "services/registry/core/subject.h"

namespace cli {
namespace {

namespace remote = registry::remote;

/// By the path under which it serves Confluent's API.
bool is_apicurio(const RegistryClient& client) {
    return client.url().find("/ccompat") != std::string::npos;
}

base::Result<std::set<std::string>> list_scopes(RegistryClient& client) {
    ASSIGN_OR_RETURN(const auto subjects, client.subjects("", Deleted::included));
    std::set<std::string> out(subjects.begin(), subjects.end());
    out.insert("");
    for (const std::string& subject : subjects)
        out.insert(registry::in_context(registry::context_of(subject), ""));
    ASSIGN_OR_RETURN(const Json json, client.get_or_null("/contexts"));
    if (json.is_null()) return out;
    if (!is_apicurio(client)) out.emplace(registry::kGlobalScope);
    ASSIGN_OR_RETURN(const auto contexts, remote::read_names(json));
    for (const std::string& context : contexts) {
        if (context == registry::kDefaultContext) continue;
        const std::string scope = registry::in_context(context, "");
        ASSIGN_OR_RETURN(const auto names, client.subjects(scope, Deleted::included));
        out.insert(scope);
        out.insert(names.begin(), names.end());
    }
    return out;
}

base::Result<ScopeSettings> read_scope_settings(RegistryClient& client, const std::string& scope) {
    ScopeSettings out;
    // Without it, Confluent's registry reports its defaults, which would hide the global scope.
    const std::string query = scope.empty() ? "?defaultToGlobal=true" : "?ownOnly=true";
    ASSIGN_OR_RETURN(const Json config,
                     client.get_or_null(remote::scope_path("config", scope) + query));
    if (config.is_object())
        for (const auto& item : config.items())
            if (!item.value().is_null())
                out.config[item.key() == "compatibilityLevel" ? "compatibility" : item.key()] =
                    item.value().dump();
    ASSIGN_OR_RETURN(const Json mode,
                     client.get_or_null(remote::scope_path("mode", scope) + query));
    out.mode = remote::text_field(mode, "mode");
    if (scope.empty() && out.mode.empty()) out.mode = "READWRITE";
    return out;
}

base::Status read_subject(RegistryClient& client, const std::string& subject,
                          RegistrySnapshot& to) {
    // In this order, a version that is registered in between is not taken for a deleted one.
    ASSIGN_OR_RETURN(const auto all, client.versions(subject, Deleted::included));
    ASSIGN_OR_RETURN(const auto live, client.versions(subject, Deleted::excluded));
    for (const int32_t number : all) {
        const SubjectVersion name{subject, number};
        ASSIGN_OR_RETURN(RegisteredSchema schema, client.version(name, Deleted::included));
        if (schema.id <= 0)
            return base::data_loss(remote::version_text(name) + " has no positive id");
        schema.name = name;
        schema.deleted = !std::ranges::binary_search(live, number);
        int32_t& highest = to.highest_ids[std::string(registry::context_of(subject))];
        highest = std::max(highest, schema.id);
        to.versions[name] = std::move(schema);
    }
    return base::ok();
}

base::Status read_highest_ids(RegistryClient& client, RegistrySnapshot& to) {
    for (auto& [context, highest] : to.highest_ids) {
        std::string path = remote::id_path(highest, context);
        path += context == registry::kDefaultContext ? "?fetchMaxId=true" : "&fetchMaxId=true";
        ASSIGN_OR_RETURN(const Json json, client.get_or_null(path));
        highest = std::max(highest, remote::number_field(json, "maxId"));
    }
    return base::ok();
}

/// Apicurio reports NONE for a subject without a level of its own, whatever the registry's level
/// is. Copying that would switch the subject's checks off.
void drop_implied_levels(RegistrySnapshot& snapshot) {
    const auto is_subject = [](const std::string& scope) {
        return !registry::name_in_context(scope).empty();
    };
    for (const auto& [scope, settings] : snapshot.scopes)
        if (is_subject(scope) && settings.config.empty()) return;  // this release can report that
    for (auto& [scope, settings] : snapshot.scopes) {
        const auto level = settings.config.find("compatibility");
        if (!is_subject(scope) || level == settings.config.end() || level->second != R"("NONE")")
            continue;
        settings.config.erase(level);
        snapshot.without_level.push_back(scope);
    }
}

}  // namespace

base::Result<RegistrySnapshot> read_snapshot(RegistryClient& client, const SnapshotOptions& options,
                                             const OnProgress& on_progress) {
    ASSIGN_OR_RETURN(auto scopes, list_scopes(client));
    scopes.insert(options.other_scopes.begin(), options.other_scopes.end());
    for (const std::string& subject : options.excluded_subjects)
        if (scopes.erase(subject) == 0)
            return base::not_found(client.url() + " has no subject '" + subject + "' to exclude");
    RegistrySnapshot out;
    for (const std::string& scope : scopes) {
        on_progress(out.scopes.size(), scopes.size());
        ASSIGN_OR_RETURN(out.scopes[scope], read_scope_settings(client, scope));
        if (!registry::name_in_context(scope).empty())
            RETURN_IF_ERROR(read_subject(client, scope, out));
    }
    RETURN_IF_ERROR(read_highest_ids(client, out));
    std::erase_if(out.scopes, [](const auto& entry) {
        return entry.first == registry::kGlobalScope && entry.second == ScopeSettings();
    });
    if (is_apicurio(client)) drop_implied_levels(out);
    return out;
}

}  // namespace cli
