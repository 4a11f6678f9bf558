#include <cstdio>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/commands/schemas/schema.h"
#include "cli/schemas/changes.h"
#include "cli/terminal/prompt.h"

namespace cli {
namespace {

namespace remote = registry::remote;

/// `register` and `check`.
struct SchemaUpload : SchemaCommand {
    std::string subject;
    SchemaFileOptions file;
    bool normalize = false;

    void add_to(CLI::App& command) {
        command.add_option("SUBJECT", subject, "Name; serializers use TOPIC-value and TOPIC-key")
            ->required();
        command.add_option("FILE", file.path, "The schema; - for standard input")->required();
        file.add_to(command);
        command.add_flag("--normalize", normalize,
                         "Ignore differences that have no meaning, such as the order of keys");
    }

    template <class T>
    static base::Result<T> with_reference_hint(base::Result<T> response) {
        const std::string error = base::message(response.status());
        if (!error.starts_with("Invalid schema") || error.find("reference") == std::string::npos)
            return response;
        return base::precondition(error + "\nTo add a reference: --reference NAME=SUBJECT");
    }

    /// The registry has accepted the schema, so it is no error if it can't be parsed here.
    static void warn_if_unverifiable(RegistryClient& client, const RegisteredSchema& schema) {
        constexpr size_t max_warnings = 10;
        if (schema.type == registry::SchemaType::Protobuf) return;
        const auto parsed = client.parse(schema);
        if (!parsed.ok()) return;
        std::vector<std::string> warnings = (*parsed)->warnings();
        warnings.resize(std::min(warnings.size(), max_warnings));
        for (const std::string& warning : warnings) print_warning(warning);
    }
};

struct SchemaRegister : SchemaUpload {
    base::Status run() const {
        ASSIGN_OR_RETURN(RegisteredSchema schema, file.read(subject));
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        RETURN_IF_ERROR(resolve_references(client, schema));
        ASSIGN_OR_RETURN(const auto result, with_reference_hint(register_schema(
                                                client, schema, {.normalize = normalize})));
        schema.name.version = result.version;
        schema.id = result.id;
        print(schema, result.existed);
        warn_if_unverifiable(client, schema);
        return base::ok();
    }

    void print(const RegisteredSchema& schema, bool existed) const {
        if (common.format == Format::json)
            return print_json({{"subject", schema.name.subject},
                               {"version", schema.name.version},
                               {"id", schema.id},
                               {"created", !existed}});
        std::printf("%s %s with id %d\n", existed ? "already registered as" : "registered",
                    remote::version_text(schema.name).c_str(), schema.id);
    }
};

struct SchemaCheck : SchemaUpload {
    int32_t version = 0;  // 0: those that the subject's level names

    base::Status run() const {
        ASSIGN_OR_RETURN(RegisteredSchema schema, file.read(subject));
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        RETURN_IF_ERROR(resolve_references(client, schema));
        const std::string& name = schema.name.subject;
        const std::string path = version == 0 ? remote::subject_path(name) + "/versions"
                                              : remote::version_path({name, version});
        const auto request = upload_request("/compatibility" + path, schema,
                                            {.normalize = normalize, .verbose = true});
        ASSIGN_OR_RETURN(const Json result, with_reference_hint(client.call(request)));
        const bool compatible =
            result.contains("is_compatible") && result.at("is_compatible") == true;
        std::vector<std::string> problems;
        if (!compatible && result.contains("messages")) {
            ASSIGN_OR_RETURN(problems, remote::read_names(result.at("messages")));
        }
        if (common.format == Format::json)
            print_json({{"subject", name}, {"compatible", compatible}, {"problems", problems}});
        if (!compatible) {
            problems.insert(problems.begin(), file.name() + " is not compatible with " + name);
            return with_exit_code(Exit::unmet, base::precondition(absl::StrJoin(problems, "\n")));
        }
        if (common.format == Format::table)
            std::printf("%s is compatible with %s\n", displayable(file.name()).c_str(),
                        name.c_str());
        warn_if_unchecked(client, name);
        warn_if_unverifiable(client, schema);
        return base::ok();
    }

    static void warn_if_unchecked(RegistryClient& client, const std::string& name) {
        const auto versions = client.versions(name, Deleted::excluded);
        const auto config =
            client.get(remote::scope_path("config", name) + "?defaultToGlobal=true");
        if (versions.ok() && versions->empty())
            print_warning(name + " has no versions, so nothing was compared");
        else if (config.ok() && remote::text_field(*config, "compatibilityLevel") == "NONE")
            print_warning("the compatibility level of " + name +
                          " is NONE, so nothing was compared");
    }
};

struct SchemaDelete : SchemaCommand {
    std::string subject;
    int32_t version = 0;  // 0: all
    bool permanent = false;
    bool yes = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const std::string name, parse_subject(subject));
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        ASSIGN_OR_RETURN(const auto versions, select_versions(client, name));
        const std::string what = name + (versions.size() == 1 ? " version " : " versions ") +
                                 absl::StrJoin(versions, ", ");
        if (!yes) RETURN_IF_ERROR(confirm_deletion(what));
        RETURN_IF_ERROR(
            delete_schema(client, name, version == 0 ? 0 : versions.front(), permanent));
        if (common.format == Format::json)
            print_json({{"subject", name}, {"deleted", versions}, {"permanent", permanent}});
        else
            std::printf("%s %s\n", permanent ? "permanently deleted" : "soft-deleted",
                        what.c_str());
        return base::ok();
    }

    /// Never empty.
    base::Result<std::vector<int32_t>> select_versions(RegistryClient& client,
                                                       const std::string& name) const {
        const Deleted scope =
            permanent && version != registry::kLatest ? Deleted::included : Deleted::excluded;
        ASSIGN_OR_RETURN(std::vector<int32_t> all, client.versions(name, scope));
        if (all.empty())
            return base::not_found("there is no subject '" + name + "'" +
                                   (permanent ? "" : ", or it is soft-deleted already") +
                                   "\nTo see the subjects: moldau schema list --deleted");
        if (version == 0) return all;
        if (version == registry::kLatest) return std::vector{all.back()};
        if (std::ranges::binary_search(all, version)) return std::vector{version};
        return base::not_found("there is no " + remote::version_text({name, version}) +
                               "\nIts versions are " + absl::StrJoin(all, ", ") + ".");
    }

    base::Status confirm_deletion(const std::string& what) const {
        const std::string effect = permanent ? "Messages with these schemas may become unreadable."
                                             : "Producers that look up these schemas will fail; "
                                               "stored messages stay readable.";
        if (is_interactive())
            return confirm(effect + (permanent ? " Permanently delete " : " Soft-delete ") + what +
                           "?");
        return base::invalid(
            (permanent ? "this would permanently delete " : "this would soft-delete ") + what +
            "\n" + effect + " To do so, add --yes.");
    }
};

}  // namespace

void add_schema_changes(CLI::App& schema, Chosen& chosen) {
    auto [add, add_options] = add_schema_command<SchemaRegister>(
        schema, chosen, "register", "Add the schema in a file to a subject, as its next version");
    add_options->add_to(*add);

    auto [check, check_options] = add_schema_command<SchemaCheck>(
        schema, chosen, "check",
        "Check a file against a subject; exit code 3 if it is incompatible");
    check_options->add_to(*check);
    add_version_option(*check, "--version", check_options->version,
                       "Only against this one (default: as the subject's level requires)");

    auto [remove, remove_options] = add_schema_command<SchemaDelete>(
        schema, chosen, "delete", "Delete a subject, or one of its versions");
    remove->add_option("SUBJECT", remove_options->subject, "Name")->required();
    add_version_option(*remove, "--version", remove_options->version, "Only this one");
    remove->add_flag("--permanent", remove_options->permanent,
                     "Also delete the schemas, which consumers can otherwise still fetch by id");
    remove->add_flag("-y,--yes", remove_options->yes, "Don't prompt for confirmation");
}

}  // namespace cli
