#include <cstdio>
#include <cstdlib>
#include <string>

#include "absl/synchronization/mutex.h"
#include "cli/commands/lab.h"
#include "cli/commands/metrics.h"
#include "cli/terminal/command.h"
#include "cli/terminal/exhaustion.h"
#include "cli/terminal/output.h"
#include "cli/terminal/secret_arguments.h"

namespace {

/// The command that was named last.
const CLI::App& innermost(const CLI::App& app) {
    for (const CLI::App* command : app.get_subcommands()) return innermost(*command);
    return app;
}

int usage_error(const CLI::App& app, const CLI::ParseError& error) {
    // Help and version come as "errors" with code 0.
    if (error.get_exit_code() == 0) return app.exit(error);
    const CLI::App& command = innermost(app);
    // CLI11 would only say that some command is missing, or nothing of which commands there are.
    if (dynamic_cast<const CLI::RequiredError*>(&error) != nullptr &&
        command.get_require_subcommand_min() > 0) {
        const auto unknown = command.remaining();
        if (!unknown.empty())
            cli::print_error((unknown.front().starts_with('-') ? "there is no option '"
                                                               : "there is no command '") +
                             unknown.front() + "'");
        const CLI::App* parent = command.get_parent();
        const std::string before = parent == nullptr ? "" : parent->get_name();
        std::fputs(command.help(before).c_str(), stderr);
    } else {
        // "moldau topic create", under whatever name this program was started.
        std::string name = command.get_name();
        for (const CLI::App* above = command.get_parent(); above != nullptr;
             above = above->get_parent())
            name.insert(0, above->get_name() + " ");
        cli::print_error(std::string(error.what()) + "\nTo see how: " + name + " --help");
    }
    return static_cast<int>(cli::Exit::usage);
}

}  // namespace

int main(int argc, char** argv) {
    cli::exit_when_exhausted();
    // Debian's absl is built with its lock-order checks on: slow, and they would abort the process.
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    // gRPC's own resolver asks DNS for IPv6 addresses even of names that /etc/hosts has: without
    // DNS that takes longer than any call, and no node would reach another.
    ::setenv("GRPC_DNS_RESOLVER", "native", 0);
    // The system's waits five seconds for a name server that is dead before it asks the next one.
    ::setenv("RES_OPTIONS", "timeout:1", 0);

    CLI::App app{"Moldau: an event-streaming broker that Kafka clients use unchanged.", "moldau"};
    app.set_version_flag("--version", "moldau " MOLDAU_VERSION);
    app.require_subcommand(1);
    cli::Chosen chosen;
    cli::add_serve(app, chosen);
    cli::add_local(app, chosen);
    cli::add_topic(app, chosen);
    cli::add_produce(app, chosen);
    cli::add_consume(app, chosen);
    cli::add_group(app, chosen);
    cli::add_transaction(app, chosen);
    cli::add_broker(app, chosen);
    cli::add_partition(app, chosen);
    cli::add_wait(app, chosen);
    cli::add_cluster(app, chosen);
    cli::add_controller(app, chosen);
    cli::add_controller_transfer(app, chosen);
    cli::add_user(app, chosen);
    cli::add_token(app, chosen);
    cli::add_acl(app, chosen);
    cli::add_quota(app, chosen);
    cli::add_audit(app, chosen);
    cli::add_certificate(app, chosen);
    cli::add_config(app, chosen);
    cli::add_metrics(app, chosen);
    cli::add_lab(app, chosen);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        return usage_error(app, error);
    }
    cli::hide_secret_arguments({argv, static_cast<size_t>(argc)});

    const base::Status status = chosen.run();
    if (!status.ok()) cli::print_error(base::message(status));
    if (std::fflush(stdout) != 0) {
        cli::print_error("the output could not be written");
        return static_cast<int>(cli::Exit::error);
    }
    return static_cast<int>(cli::exit_code(status));
}
