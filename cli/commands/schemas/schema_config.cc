#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "cli/commands/schemas/schema.h"
#include "cli/terminal/prompt.h"
#include "services/registry/core/subject.h"

namespace cli {
namespace {

namespace remote = registry::remote;

struct RegistrySetting {
    const char* name;          // on the command line
    const char* key;           // in the body of a PUT
    const char* resource;      // in the path
    const char* field;         // in the response to a GET
    const char* implied = "";  // if the response has no such field
};
constexpr RegistrySetting kCompatibilitySetting{"compatibility", "compatibility", "config",
                                                "compatibilityLevel"};
constexpr RegistrySetting kPolicySetting{"policy", "compatibilityPolicy", "config",
                                         "compatibilityPolicy", "STRICT"};
constexpr RegistrySetting kModeSetting{"mode", "mode", "mode", "mode"};

struct SchemaConfig : SchemaCommand {
    std::optional<std::string> subject;
    std::string compatibility;
    std::string policy;
    std::string mode;
    bool force = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const std::string scope,
                         subject ? parse_subject(*subject) : std::string());
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        // A read-only scope rejects a change of its level.
        if (mode != "readonly") RETURN_IF_ERROR(change(client, scope, kModeSetting, mode));
        RETURN_IF_ERROR(change(client, scope, kCompatibilitySetting, compatibility));
        RETURN_IF_ERROR(change(client, scope, kPolicySetting, policy));
        if (mode == "readonly") RETURN_IF_ERROR(change(client, scope, kModeSetting, mode));
        RETURN_IF_ERROR(print(client, scope));
        if (scope.empty() && !(compatibility + policy + mode).empty())
            print_note(
                fmt::format("this covers only the default context; to cover all contexts, "
                            "name {} as the subject",
                            registry::kGlobalScope));
        if (registry::name_in_context(scope).empty()) return base::ok();
        if (const auto versions = client.versions(scope, Deleted::excluded);
            versions.ok() && versions->empty())
            print_note(scope + " has no versions");
        return base::ok();
    }

    base::Status change(RegistryClient& client, const std::string& scope,
                        const RegistrySetting& setting, const std::string& value) const {
        if (value.empty()) return base::ok();
        const std::string path = remote::scope_path(setting.resource, scope);
        if (value == "default") {
            const base::Status status = client.call({"DELETE", path}).status();
            return absl::IsNotFound(status) ? base::ok() : status;
        }
        const Json body{{setting.key, absl::AsciiStrToUpper(value)}};
        return client.call({"PUT", force ? path + "?force=true" : path, body.dump()}).status();
    }

    base::Status print(RegistryClient& client, const std::string& scope) const {
        Table table({"OPTION", "VALUE", "SOURCE"});
        Json json{{"subject", scope.empty() ? Json() : Json(scope)}};
        for (const RegistrySetting& setting :
             {kCompatibilitySetting, kModeSetting, kPolicySetting}) {
            const std::string path = remote::scope_path(setting.resource, scope);
            ASSIGN_OR_RETURN(const Json own, client.get_or_null(path + "?ownOnly=true"));
            const bool inherited = remote::text_field(own, setting.field).empty();
            ASSIGN_OR_RETURN(const Json effective, client.get(path + "?defaultToGlobal=true"));
            std::string value = remote::text_field(effective, setting.field);
            if (value.empty()) value = setting.implied;
            table.add({setting.name, value.empty() ? "unknown" : value,
                       scope.empty() ? "default context"
                       : inherited   ? "inherited"
                                     : scope});
            json[setting.name] = value.empty() ? Json() : Json(value);
            json[std::string(setting.name) + "_inherited"] = inherited;
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

}  // namespace

void add_schema_config(CLI::App& schema, Chosen& chosen) {
    auto [command, options] = add_schema_command<SchemaConfig>(
        schema, chosen, "config", "Show or set the compatibility level, its policy and the mode");
    // With an optional as its target, CLI11 would take an empty name for the default context.
    command->add_option_function<std::string>(
        "SUBJECT", [to = options.get()](const std::string& name) { to->subject = name; },
        "A subject, a context such as :.eu:, or :.__GLOBAL: for all contexts (default: the "
        "subjects without a context)");
    command->add_option("--compatibility", options->compatibility, "Set the rule for new versions")
        ->type_name("LEVEL")
        ->transform(
            CLI::IsMember({"backward", "backward_transitive", "forward", "forward_transitive",
                           "full", "full_transitive", "none", "default"},
                          CLI::ignore_case));
    command
        ->add_option("--policy", options->policy,
                     "Set whether an open JSON Schema may gain optional properties")
        ->transform(CLI::IsMember({"strict", "lenient"}, CLI::ignore_case));
    auto* mode = command->add_option("--mode", options->mode, "Set which changes are accepted")
                     ->transform(CLI::IsMember({"readwrite", "readonly", "import", "default"},
                                               CLI::ignore_case));
    command->add_flag("--force", options->force, "Enter the mode import although there are schemas")
        ->needs(mode);
}

}  // namespace cli
