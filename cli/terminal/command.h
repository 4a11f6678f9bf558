#pragma once
#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "cli/terminal/common.h"
#include "common/base/function.h"
#include "common/base/status.h"

// What commands are built with. Only they include this: CLI11 takes long to compile.
namespace cli {

/// The command that was named on the command line; parsing sets it, main runs it.
struct Chosen {
    base::Function<base::Status()> run;
};

/// -b, --command-config, --profile and -X. With `uses_librdkafka`, -X takes its properties too.
void add_bootstrap_option(CLI::App& command, Common& to, bool uses_librdkafka = false);
void add_format_option(CLI::App& command, Common& to);
/// Seconds, or with a unit: 500ms, 55s, 2m. `text` says what the time-out is for.
void add_timeout_option(CLI::App& command, Common& to,
                        const std::string& text = "Seconds until it gives up with exit code 4");
void add_common_options(CLI::App& command, Common& to);

/// An option that may stand any number of times, each with one value: what follows is no other.
CLI::Option* each_once(CLI::Option* option);

/// A check for numbers of 32 bits. CLI11's own names all of double's range when it refuses.
CLI::Validator at_least(int32_t least);

/// Hides the type of a command's options, so that a hundred commands don't each instantiate two
/// callbacks and a control block.
struct Runnable {
    virtual ~Runnable() = default;
    virtual base::Status run() = 0;
};
CLI::App* add_runnable(CLI::App& parent, Chosen& chosen, const std::string& name,
                       const std::string& text, const std::shared_ptr<Runnable>& runnable);

/// A command below `parent` whose options live in an `Options` (which has `base::Status run()`).
template <class Options>
std::pair<CLI::App*, std::shared_ptr<Options>> add_command(CLI::App& parent, Chosen& chosen,
                                                           const std::string& name,
                                                           const std::string& text) {
    struct WithOptions final : Runnable {
        base::Status run() override { return options.run(); }
        Options options;
    };
    const std::shared_ptr<Runnable> owner(static_cast<Runnable*>(new WithOptions()));
    return {add_runnable(parent, chosen, name, text, owner),
            {owner, &static_cast<WithOptions&>(*owner).options}};
}

/// The same with add_common_options(), for an `Options` that has a `common`.
template <class Options>
auto add_client_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                        const std::string& text) {
    auto added = add_command<Options>(parent, chosen, name, text);
    add_common_options(*added.first, added.second->common);
    return added;
}

/// A command that only groups its subcommands.
CLI::App* add_command_group(CLI::App& parent, const std::string& name, const std::string& text);
/// A command that prints the result of `document`.
void add_document_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                          const std::string& text, std::string (*document)());

// One a file in commands/.
void add_serve(CLI::App& app, Chosen& chosen);
void add_local(CLI::App& app, Chosen& chosen);
void add_topic(CLI::App& app, Chosen& chosen);
void add_produce(CLI::App& app, Chosen& chosen);
void add_consume(CLI::App& app, Chosen& chosen);
void add_schema(CLI::App& app, Chosen& chosen);
void add_group(CLI::App& app, Chosen& chosen);
void add_transaction(CLI::App& app, Chosen& chosen);
void add_broker(CLI::App& app, Chosen& chosen);
void add_link(CLI::App& app, Chosen& chosen);
void add_backup(CLI::App& app, Chosen& chosen);
void add_bucket(CLI::App& app, Chosen& chosen);
void add_restore(CLI::App& app, Chosen& chosen);
void add_balance(CLI::App& app, Chosen& chosen);
void add_cluster(CLI::App& app, Chosen& chosen);
void add_controller(CLI::App& app, Chosen& chosen);
void add_partition(CLI::App& app, Chosen& chosen);
void add_wait(CLI::App& app, Chosen& chosen);
void add_config(CLI::App& app, Chosen& chosen);
void add_acl(CLI::App& app, Chosen& chosen);
void add_audit(CLI::App& app, Chosen& chosen);
void add_certificate(CLI::App& app, Chosen& chosen);
void add_quota(CLI::App& app, Chosen& chosen);
void add_token(CLI::App& app, Chosen& chosen);
void add_user(CLI::App& app, Chosen& chosen);
void add_metrics(CLI::App& app, Chosen& chosen);

// Subcommands that have a file of their own.
void add_acl_explain(CLI::App& acl, Chosen& chosen);
void add_broker_alter(CLI::App& broker, Chosen& chosen);
void add_broker_decommission(CLI::App& broker, Chosen& chosen);
void add_broker_drain(CLI::App& broker, Chosen& chosen);  // also undrain and can-restart
void add_cluster_features(CLI::App& cluster, Chosen& chosen);
void add_cluster_inspection(CLI::App& cluster, Chosen& chosen);  // check and bundle
void add_cluster_resize(CLI::App& cluster, Chosen& chosen);
void add_config_explain(CLI::App& config, Chosen& chosen);
void add_config_migrate(CLI::App& config, Chosen& chosen);
void add_controller_recover(CLI::App& controller, Chosen& chosen);  // also rejoin
void add_controller_transfer(CLI::App& controller, Chosen& chosen);
void add_group_seek(CLI::App& group, Chosen& chosen);
void add_group_view(CLI::App& group, Chosen& chosen);           // list and describe
void add_partition_moves(CLI::App& partition, Chosen& chosen);  // move, status and cancel
void add_partition_set_aside(CLI::App& partition, Chosen& chosen);
void add_topic_alter(CLI::App& topic, Chosen& chosen);
void add_topic_trim(CLI::App& topic, Chosen& chosen);
void add_topic_undelete(CLI::App& topic, Chosen& chosen);
void add_topic_view(CLI::App& topic, Chosen& chosen);  // list and describe
void add_user_import(CLI::App& user, Chosen& chosen);

}  // namespace cli
