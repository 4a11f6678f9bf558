#include "cli/commands/schemas/schema.h"

#include <unistd.h>

#include <cstdio>
#include <map>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "cli/schemas/schema_file.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/record_text.h"
#include "services/registry/core/subject.h"
#include "services/registry/remote/diff.h"

namespace cli {
namespace {

namespace remote = registry::remote;

struct SchemaList : SchemaCommand {
    std::string prefix;
    bool deleted = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        ASSIGN_OR_RETURN(const auto live, client.subjects(prefix, Deleted::excluded));
        ASSIGN_OR_RETURN(const auto all,
                         deleted ? client.subjects(prefix, Deleted::included) : live);
        ASSIGN_OR_RETURN(const auto latest, latest_versions(client));
        Table table({"SUBJECT", "TYPE", "VERSION", "ID"});
        Json json = Json::array();
        for (const std::string& subject : all) {
            const bool is_deleted = !std::ranges::binary_search(live, subject);
            const auto found = latest.find(subject);
            Json row{{"subject", subject},
                     {"type", nullptr},
                     {"version", nullptr},
                     {"id", nullptr},
                     {"deleted", is_deleted}};
            if (found == latest.end()) {
                table.add({subject, "-", is_deleted ? "deleted" : "-", "-"});
            } else {
                const RegisteredSchema& schema = found->second;
                const std::string type(registry::type_name(schema.type));
                table.add({subject, type, std::to_string(schema.name.version),
                           std::to_string(schema.id)});
                row.update({{"type", type}, {"version", schema.name.version}, {"id", schema.id}});
            }
            json.push_back(std::move(row));
        }
        print_table_or_json(common.format, table, json);
        if (latest.size() < live.size())
            print_note(
                "the registry did not list the versions of all subjects; moldau schema show "
                "SUBJECT shows one, or the cause");
        return base::ok();
    }

    /// Without their texts. A user may see the names of subjects whose schemas are hidden.
    base::Result<std::map<std::string, RegisteredSchema>> latest_versions(
        RegistryClient& client) const {
        const std::string path = "/schemas?latestOnly=true&subjectPrefix=" +
                                 remote::percent_encoded(prefix.empty() ? ":*:" : prefix) +
                                 "&offset=";
        std::map<std::string, RegisteredSchema> out;
        for (size_t before = SIZE_MAX; out.size() != before;) {
            before = out.size();
            ASSIGN_OR_RETURN(const Json page, client.get_or_null(path + std::to_string(before)));
            for (const Json& row : page) {
                ASSIGN_OR_RETURN(const RegisteredSchema schema, remote::read_schema(row, {}));
                out[schema.name.subject] = {
                    .name = schema.name, .id = schema.id, .type = schema.type};
            }
        }
        return out;
    }
};

struct SchemaShow : SchemaCommand {
    std::string subject;
    int32_t version = registry::kLatest;
    int32_t id = 0;
    std::string context;
    bool deleted = false;
    bool raw = false;

    base::Status run() const {
        if (subject.empty() && id == 0)
            return base::invalid(
                "name a SUBJECT or an --id\nTo see the subjects: moldau schema list");
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        return id == 0 ? show_version(client) : show_id(client);
    }

    base::Status show_version(RegistryClient& client) const {
        ASSIGN_OR_RETURN(const std::string name, parse_subject(subject));
        const Deleted scope = deleted ? Deleted::included : Deleted::excluded;
        ASSIGN_OR_RETURN(const auto live, client.versions(name, Deleted::excluded));
        ASSIGN_OR_RETURN(const auto all, deleted ? client.versions(name, scope) : live);
        const int32_t number = version == registry::kLatest && !all.empty() ? all.back() : version;
        ASSIGN_OR_RETURN(const RegisteredSchema schema, client.version({name, number}, scope));
        const bool is_deleted = !std::ranges::binary_search(live, schema.name.version);
        print(schema,
              {{"subject", name},
               {"version", schema.name.version},
               {"deleted", is_deleted},
               {"versions", all}},
              remote::version_text(schema.name) + (is_deleted ? " (deleted)" : ""),
              "versions: " + absl::StrJoin(all, ", "));
        return base::ok();
    }

    base::Status show_id(RegistryClient& client) const {
        const std::string in_context = parse_context(context);
        ASSIGN_OR_RETURN(const RegisteredSchema schema, client.schema_with_id(id, in_context));
        ASSIGN_OR_RETURN(
            const Json found,
            client.get_or_null("/schemas/ids/" + std::to_string(id) + "/versions?subject=" +
                               remote::percent_encoded(registry::in_context(in_context, ""))));
        Json users = Json::array();
        std::vector<std::string> names;
        for (const Json& user : found) {
            const SubjectVersion name{remote::text_field(user, "subject"),
                                      remote::number_field(user, "version")};
            users.push_back({{"subject", name.subject}, {"version", name.version}});
            names.push_back(remote::version_text(name));
        }
        print(schema, {{"used_by", users}}, "schema",
              "used by: " + (names.empty() ? "only deleted versions" : abridged(names, 10)));
        return base::ok();
    }

    void print(const RegisteredSchema& schema, Json json, const std::string& title,
               const std::string& details) const {
        const std::string type(registry::type_name(schema.type));
        if (common.format == Format::json) {
            json.update({{"id", schema.id},
                         {"type", type},
                         {"references", remote::references_json(schema)},
                         {"schema", schema.text}});
            return print_json(json);
        }
        if (!raw) {
            std::printf("%s  id %d  %s\n%s\n", displayable(title).c_str(), schema.id, type.c_str(),
                        displayable(details).c_str());
            for (const auto& reference : schema.references)
                std::printf("reference %s: %s\n", displayable(reference.name).c_str(),
                            displayable(remote::version_text(schema.resolve(reference))).c_str());
            std::printf("\n");
        }
        std::string text = remote::readable_text(schema);
        if (isatty(STDOUT_FILENO) == 1) text = displayable_lines(text);
        std::fwrite(text.data(), 1, text.size(), stdout);
    }
};

void add_schema_show(CLI::App& schema, Chosen& chosen) {
    auto [command, show] = add_schema_command<SchemaShow>(
        schema, chosen, "show", "Show a version of a subject, or the schema with an id");
    auto* subject = command->add_option("SUBJECT", show->subject, "Name");
    add_version_option(*command, "--version", show->version, "This one (default: latest)")
        ->needs(subject);
    command->add_flag("--deleted", show->deleted, "Include soft-deleted versions")->needs(subject);
    auto* id = command->add_option("--id", show->id, "The id in a message, instead of SUBJECT")
                   ->check(at_least(1))
                   ->excludes(subject);
    command->add_option("--context", show->context, "The context of --id")->needs(id);
    command->add_flag("--raw", show->raw, "Print only the schema, for a file");
}

}  // namespace

void add_registry_option(CLI::App& command, std::string& urls) {
    command.add_option("--registry", urls, "The schema registry (default: the cluster's own)")
        ->type_name("URL")
        ->envname("MOLDAU_REGISTRY");
}

CLI::Option* add_version_option(CLI::App& command, const std::string& name, int32_t& to,
                                const std::string& text) {
    const auto check = [](const std::string& value) {
        return parse_version(value) ? "" : "'" + value + "' is not a number from 1, or latest";
    };
    const auto store = [&to](const std::string& value) { to = parse_version(value).value_or(to); };
    return command.add_option_function<std::string>(name, store, text)
        ->type_name("VERSION")
        ->check(CLI::Validator(check, ""));
}

void SchemaFileOptions::add_to(CLI::App& command) {
    command.add_option("--type", type, "The file's format (default: by its name or text)")
        ->transform(CLI::IsMember({"avro", "protobuf", "json"}, CLI::ignore_case));
    each_once(command.add_option("--reference", references,
                                 "A type, import or $ref of the file, and the subject that has it, "
                                 "perhaps with :VERSION; any number of times"))
        ->type_name("NAME=SUBJECT");
}

base::Result<RegisteredSchema> SchemaFileOptions::read(const std::string& subject) const {
    ASSIGN_OR_RETURN(RegisteredSchema out,
                     read_schema_file(path, registry::type_named(absl::AsciiStrToUpper(type))));
    ASSIGN_OR_RETURN(out.name.subject, parse_subject(subject));
    for (const std::string& text : references) {
        ASSIGN_OR_RETURN(out.references.emplace_back(), parse_reference(text));
    }
    return out;
}

base::Status resolve_references(RegistryClient& client, RegisteredSchema& schema) {
    for (registry::Reference& reference : schema.references) {
        const auto found = client.version(schema.resolve(reference), Deleted::excluded);
        if (!found.ok())
            return {found.status().code(),
                    "--reference " + reference.name + ": " + base::message(found.status())};
        reference.version = found->name.version;
    }
    return base::ok();
}

void add_schema(CLI::App& app, Chosen& chosen) {
    CLI::App* schema = add_command_group(app, "schema", "Manage the schemas of keys and values");
    auto [list, list_options] = add_schema_command<SchemaList>(
        *schema, chosen, "list", "List subjects with their latest versions");
    list->add_option("--prefix", list_options->prefix, "Only subjects that start with this");
    list->add_flag("--deleted", list_options->deleted, "Include soft-deleted subjects");
    add_schema_show(*schema, chosen);
    add_schema_changes(*schema, chosen);
    add_schema_diff(*schema, chosen);
    add_schema_config(*schema, chosen);
    add_schema_import(*schema, chosen);
}

}  // namespace cli
