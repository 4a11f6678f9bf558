#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>

#include "cli/lab/commands/lab.h"
#include "cli/lab/load/load.h"
#include "cli/terminal/signals.h"

namespace lab {
namespace {

/// Prints a line of JSON, for programs that follow the progress.
void print_progress(const load::Shared& seen, const char* phase) {
    std::printf(
        "{\"phase\": \"%s\", \"sent\": %lu, \"acknowledged\": %lu, \"refused\": %lu, "
        "\"in_doubt\": %lu, \"polled\": %lu, \"fatal\": %lu, \"committed\": %lu, "
        "\"aborted\": %lu, \"commits_in_doubt\": %lu, \"transformed\": %lu, \"keys\": %lu}\n",
        phase, seen.plain.sent.load(), seen.plain.acknowledged.load(), seen.plain.refused.load(),
        seen.plain.in_doubt.load(), seen.polled.load(), seen.fatal.load(), seen.committed.load(),
        seen.aborted.load(), seen.commits_in_doubt.load(), seen.transformed.acknowledged.load(),
        seen.keys.acknowledged.load());
    std::fflush(stdout);
}

struct LoadCommand {
    load::Options options;
    double seconds = 10;

    base::Status run() const {
        cli::Signals signals;
        auto starting =
            std::async(std::launch::async, [this] { return load::Load::start(options); });
        // Exiting now loses nothing, whereas a clean shutdown would wait for librdkafka.
        constexpr int signal_exit_base = 128;  // plus the signal's number, as in shells
        while (starting.wait_for(std::chrono::milliseconds{0}) != std::future_status::ready)
            if (const auto signal = signals.wait(std::chrono::milliseconds{50}))
                std::_Exit(signal_exit_base + *signal);
        ASSIGN_OR_RETURN(const auto load, starting.get());
        using Clock = std::chrono::steady_clock;
        const auto until = Clock::now() + std::chrono::duration<double>(seconds);
        while (Clock::now() < until && !signals.wait(std::chrono::milliseconds(500)))
            print_progress(load->seen(), "load");
        ASSIGN_OR_RETURN(const bool read_all, load->end([&](const char* phase) {
            print_progress(load->seen(), phase);
        }));
        if (read_all) return base::ok();
        return base::internal("not everything could be read in the end");
    }
};

void add_clients(CLI::App& command, load::Options& to) {
    command.add_option("--producers", to.producers)->capture_default_str();
    command.add_option("--consumers", to.consumers, "In no group; each reads everything")
        ->capture_default_str();
    command.add_option("--members", to.members, "Of one group")->capture_default_str();
    command.add_option("--transactional-producers", to.transactional_producers)
        ->capture_default_str();
    command.add_option("--transformers", to.transformers, "Of one group")->capture_default_str();
    command.add_flag("!--no-ends", to.watch_ends, "Nobody asks for the ends of partitions");
    command.add_flag("--churn", to.churn, "Topics come, grow and go meanwhile");
    command.add_option("--set", to.set, "key=value of librdkafka's, for every client")->take_all();
}

}  // namespace

void add_lab_load(CLI::App& lab, cli::Chosen& chosen) {
    auto [command, load] = cli::add_command<LoadCommand>(
        lab, chosen, "load", "Send, read and commit, and write down what clients see, for check");
    load::Options& to = load->options;
    cli::add_bootstrap_option(*command, to.common);
    command->add_option("--topics", to.topics, "Topics that are there")->delimiter(',')->required();
    auto* transactional = command
                              ->add_option("--transactional-topics", to.transactional_topics,
                                           "For transactional producers")
                              ->delimiter(',');
    command
        ->add_option("--transformed-topics", to.transformed_topics,
                     "For what is made of each transactional message")
        ->delimiter(',')
        ->needs(transactional);
    command->add_option("--compacted-topics", to.compacted_topics, "For keys")->delimiter(',');
    command->add_option("--history", to.history, "The file to write")->required();
    command->add_option("--run", to.run, "A number of this run; of one run are its values")
        ->capture_default_str();
    command->add_option("--acks", to.acks, "all (and idempotent), or 1")
        ->check(CLI::IsMember({"all", "1"}))
        ->capture_default_str();
    command->add_option("--rate", to.rate, "Values a second, of all producers together")
        ->capture_default_str();
    command->add_option("--payload-bytes", to.payload_bytes)->capture_default_str();
    command->add_option("--seconds", load->seconds, "How long is sent; SIGTERM ends it earlier")
        ->capture_default_str();
    command
        ->add_option("--patience-seconds", to.timeout_seconds,
                     "For the last answers, and again for reading everything")
        ->capture_default_str();
    command->add_flag("--removal", to.removal,
                      "Retention or DeleteRecords may raise a log's start: what lay below is "
                      "exempt");
    add_clients(*command, to);
}

}  // namespace lab
