#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/commands/schemas/schema.h"
#include "cli/schemas/diff_view.h"
#include "services/registry/remote/diff.h"

namespace cli {
namespace {

namespace remote = registry::remote;

struct SchemaDiff : SchemaCommand {
    std::string subject;
    int32_t from = 0;  // 0: the one before `to`, or with a file the latest
    int32_t to = registry::kLatest;
    SchemaFileOptions file;

    base::Status run() const {
        ASSIGN_OR_RETURN(const std::string name, parse_subject(subject));
        ASSIGN_OR_RETURN(RegistryClient client, connect());
        if (!file.path.empty()) {
            ASSIGN_OR_RETURN(const auto older, fetch(client, {name, from == 0 ? to : from}));
            ASSIGN_OR_RETURN(const auto newer, read_file(client, older));
            print(older, newer);
            return base::ok();
        }
        ASSIGN_OR_RETURN(const auto newer, fetch(client, {name, to}));
        ASSIGN_OR_RETURN(const int32_t number, from == 0 ? previous(client, newer.name) : from);
        ASSIGN_OR_RETURN(const auto older, fetch(client, {name, number}));
        print(older, newer);
        return base::ok();
    }

    static base::Result<RegisteredSchema> fetch(RegistryClient& client,
                                                const SubjectVersion& name) {
        return client.version(
            name, name.version == registry::kLatest ? Deleted::excluded : Deleted::included);
    }

    static base::Result<int32_t> previous(RegistryClient& client, const SubjectVersion& name) {
        ASSIGN_OR_RETURN(const auto versions, client.versions(name.subject, Deleted::excluded));
        const auto at = std::ranges::lower_bound(versions, name.version);
        if (at != versions.begin()) return *std::prev(at);
        return base::not_found(remote::version_text(name) +
                               " is the first\nTo compare it with a file: --file FILE");
    }

    /// In the form in which it would be stored, so that layout and comments make no difference.
    base::Result<RegisteredSchema> read_file(RegistryClient& client,
                                             const RegisteredSchema& older) const {
        ASSIGN_OR_RETURN(RegisteredSchema out, file.read(subject));
        RETURN_IF_ERROR(resolve_references(client, out));
        if (file.references.empty() && out.type == older.type) out.references = older.references;
        const auto parsed = client.parse(out);
        if (!parsed.ok())
            return base::precondition(file.name() + ": " + base::message(parsed.status()));
        out.text = (*parsed)->canonical_text();
        return out;
    }

    void print(const RegisteredSchema& older, const RegisteredSchema& newer) const {
        const auto lines = remote::diff_schemas(older, newer);
        const bool same =
            std::ranges::all_of(lines, [](const auto& line) { return line.mark == ' '; });
        if (common.format == Format::json) {
            Json texts = Json::array();
            for (const auto& [mark, text] : lines) texts.push_back(mark + text);
            return print_json({{"subject", older.name.subject},
                               {"from", older.name.version},
                               {"to", file.path.empty() ? Json(newer.name.version) : Json()},
                               {"same", same},
                               {"lines", texts}});
        }
        const std::string first = displayable(remote::version_text(older.name));
        const std::string second =
            displayable(file.path.empty() ? remote::version_text(newer.name) : file.name());
        std::printf(same ? "%s and %s are the same\n" : "--- %s\n+++ %s\n", first.c_str(),
                    second.c_str());
        if (!same) print_changed_lines(lines);
    }
};

}  // namespace

void add_schema_diff(CLI::App& schema, Chosen& chosen) {
    auto [command, diff] = add_schema_command<SchemaDiff>(
        schema, chosen, "diff", "Show the changes between two versions, or from one to a file");
    command->add_option("SUBJECT", diff->subject, "Name")->required();
    add_version_option(*command, "--from", diff->from,
                       "The older version (default: the one before --to; with --file, latest)");
    auto* to =
        add_version_option(*command, "--to", diff->to, "The newer version (default: latest)");
    auto* file = command
                     ->add_option("--file", diff->file.path,
                                  "A schema to compare, instead of --to; - for standard input")
                     ->excludes(to);
    diff->file.add_to(*command);
    for (const char* option : {"--type", "--reference"}) command->get_option(option)->needs(file);
}

}  // namespace cli
