#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/lab/cluster/controllers.h"
#include "cli/lab/commands/lab.h"
#include "cli/lab/commands/outcome.h"
#include "cli/lab/faults/packets.h"
#include "cli/lab/run/runner.h"
#include "cli/lab/scenario/random_scenario.h"
#include "cli/local/cluster.h"
#include "cli/terminal/client_arguments.h"
#include "cli/terminal/output.h"
#include "cli/terminal/shell_quote.h"
#include "common/base/text_file.h"

namespace lab {
namespace {

namespace fs = std::filesystem;

std::string ready_names() {
    std::string out;
    for (const ReadyScenario& ready : ready_scenarios())
        out += (out.empty() ? "" : ", ") + std::string(ready.name);
    return out;
}

/// `name` is a file, or a built-in scenario.
base::Result<Scenario> read_scenario(const std::string& name) {
    for (const ReadyScenario& ready : ready_scenarios())
        if (ready.name == name) return parse_scenario(name, ready.text);
    const auto text = base::read_text_file(name);
    if (!text.ok())
        return base::invalid(base::message(text.status()) + "\nReady scenarios: " + ready_names() +
                             ".");
    auto scenario = parse_scenario(fs::path(name).stem().string(), *text);
    if (!scenario.ok()) return base::invalid(name + ", " + base::message(scenario.status()));
    return scenario;
}

constexpr const char* native_client = "native";
constexpr const char* python_client = "python";

struct RunCommand {
    cli::Common common;
    std::string scenario = "leader-killed";
    double minutes = 0;
    std::optional<uint64_t> seed;
    std::optional<int> rate;
    std::vector<std::string> faults, with;
    std::string keep;
    std::string against;
    std::string on;
    std::string client = "librdkafka";
    std::string report;

    base::Status run() const { return run_and_report(settings(), report, common.format); }

    base::Result<Settings> settings() const {
        Settings settings{.minutes = minutes,
                          .ends_on_time = !faults.empty() && minutes > 0,
                          .seed = seed.value_or(draw_seed())};
        if (!on.empty()) {
            ASSIGN_OR_RETURN(settings.platform, Platform::parse(on));
        }
        if (!against.empty() || !on.empty()) settings.against = common;
        if (settings.platform && !settings.platform->local_path().empty()) {
            ASSIGN_OR_RETURN(const auto folders,
                             cli::local::find_brokers(settings.platform->local_path()));
            ASSIGN_OR_RETURN(settings.against,
                             cli::local::client_options(cli::local::members(folders), common));
        }
        if (!against.empty()) settings.against->bootstrap = cli::without_listener_names(against);
        settings.python = client == python_client;
        settings.native = client == native_client || settings.python;
        ASSIGN_OR_RETURN(settings.scenario, select_scenario(settings));
        if (rate) settings.scenario.rate = *rate;
        settings.command = command(settings.seed);
        settings.keep = keep;
        return settings;
    }

    base::Result<Scenario> select_scenario(const Settings& settings) const {
        const auto& platform = settings.platform;
        if (faults.empty()) return read_scenario(scenario);
        RandomScenarioOptions options{
            .faults = faults,
            .settings = with,
            .minutes = minutes,
            .seed = settings.seed,
            .is_external = settings.against.has_value(),
            .drops_packets = Packets::can_drop().ok(),
            .pauses = !platform || platform->command(FaultAction::pause).ok()};
        if (settings.against) {
            ASSIGN_OR_RETURN(options.controller_is_broker,
                             is_controller_a_broker(*settings.against));
        }
        ASSIGN_OR_RETURN(const std::string text, random_scenario(options));
        return parse_scenario("drawn", text);
    }

    /// The command line that repeats the run.
    std::string command(uint64_t run_seed) const {
        std::string out = "moldau lab run";
        const auto add = [&](const std::string& option, const std::string& value) {
            if (!value.empty()) out += " " + option + " " + cli::shell_quoted(value);
        };
        add("--seed", std::to_string(run_seed));
        if (faults.empty()) add("--scenario", scenario);
        add("--faults", absl::StrJoin(faults, ","));
        for (const std::string& one : with) add("--with", one);
        if (minutes > 0) add("--minutes", nlohmann::json(minutes).dump());
        if (rate) add("--rate", std::to_string(*rate));
        if (client == native_client || client == python_client) add("--client", client);
        add("--on", on);
        add("--against", against);
        // A file such as `<(…)` won't exist next time.
        std::error_code error;
        const bool is_file = fs::is_regular_file(common.command_config, error);
        add("--command-config",
            is_file || common.command_config.empty() ? common.command_config : "FILE");
        return out;
    }
};

}  // namespace

void add_lab_run(CLI::App& lab, cli::Chosen& chosen) {
    auto [command, run] = cli::add_command<RunCommand>(
        lab, chosen, "run", "Start brokers, load them, break them, and report what clients saw");
    auto* scenario = command
                         ->add_option("scenario,--scenario", run->scenario,
                                      "A file, or a ready scenario: " + ready_names())
                         ->capture_default_str();
    auto* faults = command
                       ->add_option("--faults", run->faults,
                                    "Instead of a scenario: kill, pause, cut, slow-disk and "
                                    "others, as drawn; random for all")
                       ->delimiter(',')
                       ->excludes(scenario);
    cli::each_once(
        command->add_option("--with", run->with,
                            "A line that drawn faults begin with: 'acks 1', transactions"))
        ->needs(faults);
    command->add_option("--against", run->against,
                        "HOST:PORT of a cluster that runs; its faults are up to you, or --on");
    command->add_option("--on", run->on,
                        "What runs the cluster (default: that at localhost:9092) and breaks it: "
                        "local, local:DIR, docker, podman or kubernetes:NAMESPACE");
    command
        ->add_option("--client", run->client,
                     "What sends, reads and commits without transactions: librdkafka, or Moldau's "
                     "own client over gRPC, in C++ (native) or in Python")
        ->check(CLI::IsMember({"librdkafka", native_client, python_client}))
        ->capture_default_str();
    command->add_option("--command-config", run->common.command_config,
                        "For --against, properties of a client: security.protocol, ssl.*, sasl.*");
    command->add_option("--minutes", run->minutes, "Repeat the scenario for so long")
        ->check(CLI::Range(0.0, 7.0 * 24 * 60));
    command->add_option("--seed", run->seed, "Of what is left to chance (default: drawn)");
    command->add_option("--rate", run->rate, "Records a second (default: the scenario's)")
        ->check(cli::at_least(1));
    command->add_option("--report", run->report,
                        "The folder for report.html and report.json (default: "
                        "lab-report/SCENARIO-SEED)");
    command->add_option("--keep", run->keep,
                        "A new folder for logs, data and histories, which stays in any case");
    cli::add_format_option(*command, run->common);
}

}  // namespace lab
