#include "cli/terminal/command.h"

#include <charconv>
#include <cstdio>
#include <map>
#include <string>

#include "cli/terminal/client_arguments.h"

namespace cli {
namespace {

void add_property_option(CLI::App& command, Common& to, bool uses_librdkafka) {
    const auto store = [&to](const std::vector<std::string>& texts) {
        for (const std::string& text : texts) {
            const size_t equals = text.find('=');
            to.properties[text.substr(0, equals)] = text.substr(equals + 1);
        }
    };
    each_once(command.add_option_function<std::vector<std::string>>(
                  "-X", store,
                  uses_librdkafka ? "Such a property, or one of librdkafka; any number of times"
                                  : "Such a property, any number of times"))
        ->allow_extra_args(false)
        ->type_name("PROPERTY=VALUE")
        ->check([uses_librdkafka](const std::string& text) {
            return property_error(text, uses_librdkafka);
        });
}

}  // namespace

void add_bootstrap_option(CLI::App& command, Common& to, bool uses_librdkafka) {
    command
        .add_option("-b,--bootstrap,--bootstrap-server", to.bootstrap,
                    "Bootstrap servers, HOST:PORT[,HOST:PORT]")
        ->transform(without_listener_names)
        ->envname("MOLDAU_BROKERS")
        ->capture_default_str();
    command
        .add_option("--command-config", to.command_config,
                    "Properties of a client: security.protocol, ssl.*, sasl.*")
        ->envname("MOLDAU_COMMAND_CONFIG");
    add_property_option(command, to, uses_librdkafka);
    // apply_profile() sets -b and --command-config from it.
    command.add_option("--profile")
        ->description("A cluster saved by 'moldau profile create', or none")
        ->envname("MOLDAU_PROFILE");
}

void add_format_option(CLI::App& command, Common& to) {
    command
        .add_option_function<std::string>(
            "-o,--output",
            [&to](const std::string& name) {
                to.format = name == "json" ? Format::json : Format::table;
            },
            "Output format")
        ->check(CLI::IsMember({"table", "json"}))
        ->default_str("table");
}

void add_timeout_option(CLI::App& command, Common& to, const std::string& text) {
    constexpr double a_day_seconds = 86400;
    const std::map<std::string, double> units{{"ms", 0.001}, {"s", 1}, {"m", 60}, {"h", 3600}};
    command.add_option("--timeout", to.timeout_seconds, text)
        ->transform(CLI::AsNumberWithUnit(units).description(""))
        ->check(CLI::Range(0.001, a_day_seconds))
        ->capture_default_str();
}

void add_common_options(CLI::App& command, Common& to) {
    add_bootstrap_option(command, to);
    add_format_option(command, to);
    add_timeout_option(command, to);
}

CLI::App* add_command_group(CLI::App& parent, const std::string& name, const std::string& text) {
    return parent.add_subcommand(name, text)->require_subcommand(1);
}

CLI::App* add_runnable(CLI::App& parent, Chosen& chosen, const std::string& name,
                       const std::string& text, const std::shared_ptr<Runnable>& runnable) {
    const auto run = [runnable] { return runnable->run(); };
    return parent.add_subcommand(name, text)->callback([&chosen, run] { chosen.run = run; });
}

void add_document_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                          const std::string& text, std::string (*document)()) {
    const auto print = [document] {
        std::fputs(document().c_str(), stdout);
        return base::ok();
    };
    parent.add_subcommand(name, text)->callback([&chosen, print] { chosen.run = print; });
}

CLI::Option* each_once(CLI::Option* option) { return option->expected(1)->take_all(); }

CLI::Validator at_least(int32_t least) {
    return {[least](const std::string& text) -> std::string {
                int32_t value = 0;
                const char* end = text.data() + text.size();
                const auto [stop, error] = std::from_chars(text.data(), end, value);
                if (error == std::errc{} && stop == end && value >= least) return "";
                return "'" + text + "' is not a whole number from " + std::to_string(least) +
                       " to " + std::to_string(INT32_MAX);
            },
            "from " + std::to_string(least)};
}

}  // namespace cli
