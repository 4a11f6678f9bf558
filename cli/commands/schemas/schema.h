#pragma once
#include <string>
#include <vector>

#include "cli/schemas/registry_client.h"
#include "cli/terminal/command.h"

// Shared by the commands that use a schema registry.
namespace cli {

/// --registry.
void add_registry_option(CLI::App& command, std::string& urls);
/// An option whose value is a positive number, or "latest" for registry::kLatest.
CLI::Option* add_version_option(CLI::App& command, const std::string& name, int32_t& to,
                                const std::string& text);

struct SchemaCommand {
    Common common;
    std::string registry_urls;

    base::Result<RegistryClient> connect() const {
        return RegistryClient::connect(common, registry_urls);
    }
};

/// For an `Options` that derives from SchemaCommand.
template <class Options>
auto add_schema_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                        const std::string& text) {
    auto added = add_client_command<Options>(parent, chosen, name, text);
    add_registry_option(*added.first, added.second->registry_urls);
    added.first->get_option("--timeout")->description("Seconds for each request; then exit code 4");
    return added;
}

/// A schema in a file, with the options that say how to read it.
struct SchemaFileOptions {
    std::string path;
    std::string type;
    std::vector<std::string> references;

    /// --type and --reference.
    void add_to(CLI::App& command);
    std::string name() const { return path == "-" ? "standard input" : path; }
    base::Result<RegisteredSchema> read(const std::string& subject) const;
};
/// Replaces each "latest" by its number, and fails if a reference names nothing.
base::Status resolve_references(RegistryClient&, RegisteredSchema&);

void add_schema_changes(CLI::App& schema, Chosen& chosen);  // register, check and delete
void add_schema_config(CLI::App& schema, Chosen& chosen);
void add_schema_diff(CLI::App& schema, Chosen& chosen);
void add_schema_import(CLI::App& schema, Chosen& chosen);

}  // namespace cli
