#pragma once
#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "base/function.h"
#include "base/status.h"
#include "cli/terminal/common.h"

// What commands are built with. Only they include this: CLI11 takes long to compile.
namespace cli {

/// The command that was named on the command line; parsing sets it, main runs it.
struct Chosen {
    base::Function<base::Status()> run;
};

/// -b and --command-config.
void add_bootstrap_option(CLI::App& command, Common& to);
void add_format_option(CLI::App& command, Common& to);
/// Seconds, or with a unit: 500ms, 55s, 2m. `text` says what the time-out is for.
void add_timeout_option(CLI::App& command, Common& to,
                        const std::string& text = "Seconds until it gives up with exit code 4");
void add_common_options(CLI::App& command, Common& to);

/// An option that may stand any number of times, each with one value: what follows is no other.
CLI::Option* each_once(CLI::Option* option);

/// A check for numbers of 32 bits. CLI11's own names all of double's range when it refuses.
CLI::Validator at_least(int32_t least);

/// A command below `parent` whose options live in an `Options` (which has `base::Status run()`).
template <class Options>
std::pair<CLI::App*, std::shared_ptr<Options>> add_command(CLI::App& parent, Chosen& chosen,
                                                           const std::string& name,
                                                           const std::string& text) {
    auto options = std::make_shared<Options>();
    CLI::App* command = parent.add_subcommand(name, text);
    command->callback([&chosen, options] { chosen.run = [options] { return options->run(); }; });
    return {command, options};
}

// One a file in commands/.
void add_serve(CLI::App& app, Chosen& chosen);
void add_local(CLI::App& app, Chosen& chosen);
void add_topic(CLI::App& app, Chosen& chosen);
void add_produce(CLI::App& app, Chosen& chosen);
void add_consume(CLI::App& app, Chosen& chosen);
void add_group(CLI::App& app, Chosen& chosen);
void add_transaction(CLI::App& app, Chosen& chosen);
void add_broker(CLI::App& app, Chosen& chosen);
void add_cluster(CLI::App& app, Chosen& chosen);
void add_controller(CLI::App& app, Chosen& chosen);
/// After add_controller, to whose commands it adds.
void add_controller_transfer(CLI::App& app, Chosen& chosen);
void add_partition(CLI::App& app, Chosen& chosen);
void add_wait(CLI::App& app, Chosen& chosen);
void add_config(CLI::App& app, Chosen& chosen);
void add_acl(CLI::App& app, Chosen& chosen);
void add_audit(CLI::App& app, Chosen& chosen);
void add_certificate(CLI::App& app, Chosen& chosen);
void add_quota(CLI::App& app, Chosen& chosen);
void add_token(CLI::App& app, Chosen& chosen);
void add_user(CLI::App& app, Chosen& chosen);

}  // namespace cli
