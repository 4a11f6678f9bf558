#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "cli/app/host_paths.h"
#include "cli/commands/apply/apply.h"
#include "cli/commands/shell/shell.h"
#include "cli/lab/commands/lab.h"
#include "cli/lab/scenario/scenario.h"
#include "cli/terminal/command.h"
#include "cli/terminal/exhaustion.h"
#include "cli/terminal/output.h"
#include "cli/terminal/secret_arguments.h"

namespace {

void add_commands(CLI::App& app, cli::Chosen& chosen) {
    cli::add_serve(app, chosen);
    cli::add_local(app, chosen);
    cli::add_topic(app, chosen);
    cli::add_produce(app, chosen);
    cli::add_consume(app, chosen);
    cli::add_schema(app, chosen);
    cli::add_group(app, chosen);
    cli::add_transaction(app, chosen);
    cli::add_broker(app, chosen);
    cli::add_partition(app, chosen);
    cli::add_wait(app, chosen);
    cli::add_cluster(app, chosen);
    cli::add_balance(app, chosen);
    cli::add_link(app, chosen);
    cli::add_backup(app, chosen);
    cli::add_restore(app, chosen);
    cli::add_bucket(app, chosen);
    cli::add_controller(app, chosen);
    cli::add_user(app, chosen);
    cli::add_token(app, chosen);
    cli::add_acl(app, chosen);
    cli::add_quota(app, chosen);
    cli::add_apply(app, chosen);
    cli::add_export(app, chosen);
    cli::add_audit(app, chosen);
    cli::add_certificate(app, chosen);
    cli::add_config(app, chosen);
    cli::add_metrics(app, chosen);
    lab::add_lab(app, chosen);
    cli::add_profile(app, chosen);
    cli::add_completion(app, chosen);
}

std::vector<std::string> scenario_names() {
    std::vector<std::string> names;
    for (const auto& scenario : lab::ready_scenarios()) names.emplace_back(scenario.name);
    return names;
}

}  // namespace

int main(int argc, char** argv) {
    cli::exit_when_exhausted();
    // Debian's absl is built with its lock-order checks on: slow, and they would abort the process.
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    // gRPC's own resolver asks DNS for IPv6 addresses even of names that /etc/hosts has: without
    // DNS that takes longer than any call, and no node would reach another.
    ::setenv("GRPC_DNS_RESOLVER", "native", 0);
    // By default the system waits five seconds for a dead name server before it asks the next one.
    // With more attempts, it still accepts a response that takes up to ten.
    ::setenv("RES_OPTIONS", "timeout:2 attempts:5", 0);
    app::adapt_to_host_paths();

    CLI::App app{"Moldau: an event-streaming broker that Kafka clients use unchanged.", "moldau"};
    app.set_version_flag("--version", "moldau " MOLDAU_VERSION);
    app.require_subcommand(1);
    cli::Chosen chosen;
    add_commands(app, chosen);
    // For the completion scripts.
    const std::string_view first = argc > 1 ? argv[1] : "";
    if (first == "__complete") {
        cli::print_completions(app, {argv + 2, argv + argc}, scenario_names());
        return static_cast<int>(cli::Exit::ok);
    }
    // For tests of examples and docs: the rest is parsed, and not run.
    const int skipped = first == "__parse" ? 1 : 0;
    try {
        app.parse(argc - skipped, argv + skipped);
    } catch (const CLI::ParseError& error) {
        return cli::report_parse_error(app, error);
    }
    if (skipped > 0) return static_cast<int>(cli::Exit::ok);
    cli::hide_secret_arguments({argv, static_cast<size_t>(argc)});

    base::Status status = cli::apply_profile(app);
    if (status.ok()) status = chosen.run();
    if (!status.ok()) cli::print_error(base::message(status));
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
        cli::print_error("the output could not be written");
        return static_cast<int>(cli::Exit::error);
    }
    return static_cast<int>(cli::exit_code(status));
}
