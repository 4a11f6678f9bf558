#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/commands/schemas/schema.h"
#include "cli/schemas/import_plan.h"
#include "cli/terminal/progress.h"
#include "cli/terminal/prompt.h"

namespace cli {
namespace {

std::string count_of(size_t count, std::string_view what) {
    return counted(static_cast<int64_t>(count), what);
}

/// Redraws a terminal's line for each percent; elsewhere, each phase is one line.
OnProgress progress_of(Progress& progress, const std::string& phase) {
    return [&progress, phase, last = -1](size_t done, size_t total) mutable {
        const int percent = static_cast<int>(100 * done / total);
        if (std::exchange(last, percent) != percent) progress.tell(phase, percent);
    };
}

base::Result<RegistrySnapshot> read_with_progress(RegistryClient& client,
                                                  const SnapshotOptions& options,
                                                  const std::string& verb) {
    Progress progress;
    auto snapshot =
        read_snapshot(client, options, progress_of(progress, verb + " " + client.url()));
    if (snapshot.ok()) return snapshot;
    return base::Status(snapshot.status().code(),
                        verb + " " + client.url() + " failed: " + base::message(snapshot.status()));
}

std::string listed_conflicts(const std::vector<std::string>& conflicts) {
    constexpr size_t max_listed = 20;
    std::string out;
    for (size_t i = 0; i < std::min(conflicts.size(), max_listed); ++i) out += "\n" + conflicts[i];
    if (conflicts.size() > max_listed)
        out += "\nand " + std::to_string(conflicts.size() - max_listed) + " more";
    return out;
}

struct SchemaImport : SchemaCommand {
    std::string source_urls;
    std::string source_config;
    std::vector<std::string> excluded;
    bool dry_run = false;
    bool yes = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(RegistryClient from, connect_to_source());
        ASSIGN_OR_RETURN(RegistryClient to, connect());
        if (from.url() == to.url())
            return base::invalid(
                from.url() +
                " is the source and the target\nName the target with -b or --registry.");
        ASSIGN_OR_RETURN(const RegistrySnapshot source,
                         read_with_progress(from, {{excluded.begin(), excluded.end()}}, "reading"));
        ASSIGN_OR_RETURN(const ImportPlan plan, compare(source, to, "reading"));
        if (!plan.conflicts.empty()) return reject(source, plan);
        if (!plan.omissions.empty())
            print_warning("these options are not supported, and are left out: " +
                          abridged(plan.omissions, 10));
        if (!source.without_level.empty())
            print_warning(
                "Apicurio reports the level NONE also for a subject that has no level, so these "
                "will inherit the registry's: " +
                abridged(source.without_level, 10) +
                "; to exempt one after the last import: moldau schema config SUBJECT "
                "--compatibility none");
        if (!dry_run && !plan.steps.empty()) {
            if (!yes) RETURN_IF_ERROR(confirm_import(plan, to.url()));
            RETURN_IF_ERROR(apply(plan, to));
            RETURN_IF_ERROR(verify(source, to));
        }
        print(source, plan);
        if (!dry_run) print_next_step(source.scopes.at("").mode);
        return base::ok();
    }

    /// The source never gets the cluster's credentials, nor those in the environment.
    base::Result<RegistryClient> connect_to_source() const {
        ASSIGN_OR_RETURN(
            const ClientProperties properties,
            source_config.empty() ? ClientProperties() : read_client_properties(source_config));
        ASSIGN_OR_RETURN(RegistrySettings settings, parse_registry_settings(properties));
        ASSIGN_OR_RETURN(settings.urls, parse_registry_urls(source_urls));
        settings.option = "--source-config";
        return RegistryClient(settings, curl_transport(settings), common.timeout());
    }

    static base::Result<ImportPlan> compare(const RegistrySnapshot& source, RegistryClient& to,
                                            const std::string& verb) {
        SnapshotOptions options;
        for (const auto& [scope, settings] : source.scopes)
            if (settings != ScopeSettings()) options.other_scopes.insert(scope);
        ASSIGN_OR_RETURN(const RegistrySnapshot target, read_with_progress(to, options, verb));
        return plan_import(source, target);
    }

    base::Status reject(const RegistrySnapshot& source, const ImportPlan& plan) const {
        if (common.format == Format::json) print(source, plan);
        return with_exit_code(
            Exit::unmet,
            base::precondition(count_of(plan.conflicts.size(), "version") +
                               " can't be imported; nothing was changed" +
                               listed_conflicts(plan.conflicts) +
                               "\nImport into a registry that has no other schemas, or leave a "
                               "subject out: --exclude SUBJECT"));
    }

    /// An import into an unused registry destroys nothing, so it needs no confirmation.
    static base::Status confirm_import(const ImportPlan& plan, const std::string& url) {
        std::string effect;
        if (plan.target_only > 0)
            effect = url + " has " + count_of(plan.target_only, "version") +
                     " that the source lacks. The import blocks registrations while it runs, and "
                     "replaces compatibility levels and modes. ";
        if (plan.deleted_in_target > 0)
            effect += "The import soft-deletes " + count_of(plan.deleted_in_target, "version") +
                      " that the source has deleted. ";
        if (effect.empty()) return base::ok();
        if (is_interactive()) return confirm(effect + "Continue?");
        return base::invalid("the import needs confirmation\n" + effect +
                             "\nTo go ahead, add --yes. To see the steps, add --dry-run.");
    }

    static base::Status apply(const ImportPlan& plan, RegistryClient& to) {
        if (plan.count(ImportStep::Kind::unlock) > 0)
            print_note(
                "the target rejects registrations until the import ends; if it is interrupted, run "
                "it again");
        Progress progress;
        const OnProgress report =
            progress_of(progress, "applying " + count_of(plan.steps.size(), "change"));
        for (size_t i = 0; i < plan.steps.size(); ++i) {
            report(i, plan.steps.size());
            if (const base::Status status = apply_import_step(to, plan.steps[i]); !status.ok())
                return {status.code(),
                        base::message(status) +
                            (i == 0 ? ""
                                    : "\nTo continue, run the import again. To give it up, end the "
                                      "mode IMPORT of the registry and of each context: moldau "
                                      "schema config [:.CONTEXT:] --mode readwrite")};
        }
        return base::ok();
    }

    static base::Status verify(const RegistrySnapshot& source, RegistryClient& to) {
        ASSIGN_OR_RETURN(ImportPlan rest, compare(source, to, "verifying"));
        for (const ImportStep& step : rest.steps)
            if (step.kind != ImportStep::Kind::unlock)
                rest.conflicts.push_back("still to do: " + step.description);
        if (rest.conflicts.empty()) return base::ok();
        return base::precondition(
            "the target differs from the source after the import" +
            listed_conflicts(rest.conflicts) +
            "\nIf a client changed the target meanwhile, run the import again.");
    }

    void print(const RegistrySnapshot& source, const ImportPlan& plan) const {
        std::set<std::string_view> subjects;
        for (const auto& [name, schema] : source.versions) subjects.insert(name.subject);
        const size_t copied = plan.count(ImportStep::Kind::copy);
        if (common.format == Format::json) {
            Json steps = Json::array();
            for (const ImportStep& step : plan.steps) steps.push_back(step.description);
            return print_json({{"dry_run", dry_run},
                               {"subjects", subjects.size()},
                               {"versions", source.versions.size()},
                               {"copied", copied},
                               {"steps", steps},
                               {"conflicts", plan.conflicts},
                               {"omitted", plan.omissions},
                               {"verified", !dry_run && plan.conflicts.empty()}});
        }
        if (dry_run)
            for (const ImportStep& step : plan.steps)
                std::printf("would %s\n", displayable(step.description).c_str());
        const std::string all = count_of(source.versions.size(), "version") + " of " +
                                count_of(subjects.size(), "subject");
        if (dry_run)
            std::printf("would copy %zu of %s; nothing was changed\n", copied, all.c_str());
        else
            std::printf("copied %s; verified %s\n", count_of(copied, "version").c_str(),
                        all.c_str());
    }

    static void print_next_step(const std::string& mode) {
        if (mode == "READWRITE")
            print_note(
                "the source still accepts schemas; before clients switch, make it read-only and "
                "run the import again");
        else
            print_note("the target has the source's mode, " + mode +
                       "; once clients have switched: moldau schema config --mode readwrite");
    }
};

}  // namespace

void add_schema_import(CLI::App& schema, Chosen& chosen) {
    auto [command, options] = add_schema_command<SchemaImport>(
        schema, chosen, "import", "Copy another registry into this one, with its ids and versions");
    command->add_option("URL", options->source_urls, "The registry to read; it is not changed")
        ->required();
    command
        ->add_option("--source-config", options->source_config,
                     "Properties for reading it: basic.auth.user.info, bearer.auth.token, ssl.*")
        ->type_name("FILE");
    each_once(command->add_option("--exclude", options->excluded,
                                  "Leave this subject out; any number of times"))
        ->type_name("NAME");
    command->add_flag("--dry-run", options->dry_run, "Only print the steps and conflicts");
    command->add_flag("-y,--yes", options->yes, "Don't prompt if the target is in use");
}

}  // namespace cli
