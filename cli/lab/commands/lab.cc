#include <cinttypes>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/lab/checker/history_files.h"
#include "cli/lab/commands/lab.h"
#include "cli/lab/report/numbers.h"
#include "cli/lab/run/replicas.h"
#include "cli/local/power_loss.h"
#include "cli/terminal/output.h"

namespace lab {
namespace {

using Json = nlohmann::ordered_json;

constexpr double ns_per_second = 1e9;

double seconds(int64_t ns) { return static_cast<double>(ns) / ns_per_second; }
std::string seconds_text(int64_t ns) { return number_text(seconds(ns)) + " s"; }

Json json_of(const Gap& gap, const Report& report) {
    return {{"at_seconds", seconds(gap.from_ns - report.begin_ns)},
            {"seconds", seconds(gap.length_ns)}};
}

Json json_of(const PartitionReport& p, const Report& report) {
    Json gaps = Json::array();
    for (const Gap& gap : p.gaps) gaps.push_back(json_of(gap, report));
    return {{"partition", p.name},
            {"sent", p.sent},
            {"acknowledged", p.acknowledged},
            {"refused", p.refused},
            {"in_doubt", p.in_doubt},
            {"polled", p.polled},
            {"drained", p.drained},
            {"exempt", p.exempt},
            {"start", p.start},
            {"end", p.end},
            {"longest_gap", json_of(p.longest_gap, report)},
            {"gaps", gaps}};
}

Json json_of(const ClientReport& client) {
    return {{"kind", client.kind},
            {"longest_wait_seconds", seconds(client.longest_wait.length_ns)},
            {"waited_for", client.waited_for},
            {"errors", client.errors}};
}

Json json_of(const Finding& f, const Report& report) {
    Json out{{"anomaly", name_of(f.anomaly).name}, {"partition", report.partition(f.partition)}};
    if (f.offset >= 0) out["offset"] = f.offset;
    if (f.has_value) {
        out["producer"] = report.process(f.value.producer);
        out["counter"] = f.value.counter;
    }
    if (f.time_ns >= 0) out["at_seconds"] = seconds(f.time_ns - report.begin_ns);
    if (!f.detail.empty()) out["detail"] = f.detail;
    return out;
}

Json json_of(const Report& report) {
    Json counts = Json::object();
    Json findings = Json::array();
    Json partitions = Json::array();
    Json clients = Json::array();
    for (size_t i = 0; i < anomaly_names.size(); ++i)
        if (const uint64_t n = report.findings.count(static_cast<Anomaly>(i)); n > 0)
            counts[std::string(anomaly_names[i].name)] = n;
    for (const Finding& f : report.findings.kept()) findings.push_back(json_of(f, report));
    for (const auto& p : report.partitions)
        if (p.sent > 0) partitions.push_back(json_of(p, report));
    for (const ClientReport& client : report.clients) clients.push_back(json_of(client));
    return {
        {"good", report.good()},
        {"events", report.events},
        {"begin_seconds", seconds(report.begin_ns)},
        {"compared_blocks", report.compared_blocks},
        {"transactions", {{"committed", report.commits}, {"in_doubt", report.commits_in_doubt}}},
        {"exempt_acknowledgements", report.exempt_acknowledgements},
        {"anomalies", counts},
        {"findings", findings},
        {"partitions", partitions},
        {"clients", clients}};
}

/// "lost: t/3 offset 17, value 4 of producer-1, at 3.100 s: nothing is there"
std::string text_of(const Finding& f, const Report& report) {
    std::string out(name_of(f.anomaly).name);
    out += ": " + report.partition(f.partition);
    if (f.offset >= 0) out += " offset " + std::to_string(f.offset);
    if (f.has_value)
        out += ", value " + std::to_string(f.value.counter) + " of " +
               report.process(f.value.producer);
    if (f.time_ns >= 0) out += ", at " + seconds_text(f.time_ns - report.begin_ns);
    if (!f.detail.empty()) out += ": " + f.detail;
    return out;
}

void print_clients(const Report& report) {
    if (report.clients.empty()) return;
    cli::Table table({"CLIENT", "LONGEST WAIT", "FOR", "ERRORS"});
    for (const ClientReport& client : report.clients)
        table.add({client.kind, seconds_text(client.longest_wait.length_ns),
                   std::string(client.waited_for), std::to_string(client.errors)});
    table.print();
}

void print_tables(const Report& report) {
    cli::Table table({"PARTITION", "SENT", "ACKED", "REFUSED", "IN DOUBT", "POLLED",
                      "READ AT THE END", "LONGEST GAP", "AT"});
    for (const auto& p : report.partitions)
        if (p.sent > 0)
            table.add({p.name, std::to_string(p.sent), std::to_string(p.acknowledged),
                       std::to_string(p.refused), std::to_string(p.in_doubt),
                       std::to_string(p.polled), std::to_string(p.drained),
                       seconds_text(p.longest_gap.length_ns),
                       seconds_text(p.longest_gap.from_ns - report.begin_ns)});
    table.print();
    print_clients(report);
    std::printf("%" PRIu64 " events, %" PRIu64 " blocks of replicas compared\n", report.events,
                report.compared_blocks);
    if (report.commits + report.commits_in_doubt > 0)
        std::printf("%" PRIu64 " transactions committed, %" PRIu64 " in doubt\n", report.commits,
                    report.commits_in_doubt);
    if (report.exempt_acknowledgements > 0)
        std::printf("%" PRIu64
                    " late acknowledgements may have been below the share group's start offset\n",
                    report.exempt_acknowledgements);
    for (const auto& p : report.partitions)
        if (p.exempt > 0)
            std::printf("%s: %" PRIu64 " removed by retention or DeleteRecords\n", p.name.c_str(),
                        p.exempt);
    for (const Finding& f : report.findings.kept()) std::printf("%s\n", text_of(f, report).c_str());
    for (size_t i = 0; i < anomaly_names.size(); ++i)
        if (const uint64_t n = report.findings.count(static_cast<Anomaly>(i)); n > 0)
            std::printf("%" PRIu64 " %s (%s)\n", n, std::string(anomaly_names[i].name).c_str(),
                        std::string(anomaly_names[i].meaning).c_str());
    if (report.good()) std::printf("no anomaly\n");
}

struct Check {
    cli::Common common;
    std::vector<std::string> paths;

    base::Status run() const {
        ASSIGN_OR_RETURN(const Report report, check_files(paths));
        if (common.format == cli::Format::json) cli::print_json(json_of(report));
        else print_tables(report);
        if (!report.good()) return base::data_loss("the history has anomalies");
        return base::ok();
    }
};

struct Hash {
    std::string directory;
    std::string history;
    uint32_t node = 0;
    uint64_t run_number = 1;
    int64_t block_offsets = 1000;

    base::Status run() const {
        ASSIGN_OR_RETURN(
            const HashCounts counts,
            hash_replicas(directory, node, run_number, history, {.block_offsets = block_offsets}));
        std::printf("hashed %s\n", cli::counted(counts.partitions, "partition").c_str());
        return base::ok();
    }
};

/// For tests that kill a broker themselves.
struct LosePower {
    cli::Common common;
    std::string directory;
    std::string notes;
    uint64_t seed = 0;
    bool nothing = false;

    base::Status run() const {
        cli::local::PowerLoss lost;
        if (nothing) {
            RETURN_IF_ERROR(cli::local::note_all_safe(notes, directory));
        } else {
            ASSIGN_OR_RETURN(lost, cli::local::lose_power(notes, directory, seed));
        }
        if (common.format == cli::Format::json)
            cli::print_json({{"bytes", lost.bytes}, {"entries", lost.entries}});
        else
            std::printf("lost %" PRIu64 " bytes and %" PRIu64 " entries of directories\n",
                        lost.bytes, lost.entries);
        return base::ok();
    }
};

void add_power_loss(CLI::App& lab, cli::Chosen& chosen) {
    auto [command, loss] = cli::add_command<LosePower>(
        lab, chosen, "power-loss", "Take away what a killed node had not synced");
    cli::add_format_option(*command, loss->common);
    command->add_option("DIRECTORY", loss->directory, "One of its log.dirs")->required();
    command
        ->add_option("--notes", loss->notes,
                     "What libmoldau_disk_shim.so noted in it (DISK_SHIM_NOTES)")
        ->required();
    command->add_option("--seed", loss->seed, "Of what is left")->capture_default_str();
    command->add_flag("--nothing", loss->nothing, "Only note that all that is there is safe");
}

}  // namespace

void add_lab(CLI::App& app, cli::Chosen& chosen) {
    CLI::App* lab = app.add_subcommand(
        "lab", "See what happens when brokers fail, and check that nothing is lost");
    lab->require_subcommand(1);
    add_lab_run(*lab, chosen);
    add_lab_test(*lab, chosen);

    auto [check, check_options] = cli::add_command<Check>(
        *lab, chosen, "check", "Check for lost, duplicated, reordered and other wrong messages");
    cli::add_format_option(*check, check_options->common);
    check->add_option("HISTORY", check_options->paths, "Files of one run")->required();

    auto [hash, hash_options] = cli::add_command<Hash>(
        *lab, chosen, "hash", "Hash the logs of a stopped node, for check to compare");
    hash->add_option("DIRECTORY", hash_options->directory, "One of its log.dirs")->required();
    hash->add_option("HISTORY", hash_options->history, "The file to write")->required();
    hash->add_option("--node", hash_options->node, "Its id")->required();
    hash->add_option("--run", hash_options->run_number, "The run's number")->capture_default_str();
    hash->add_option("--block", hash_options->block_offsets, "Offsets in a block")
        ->check(cli::at_least(1))
        ->capture_default_str();

    add_power_loss(*lab, chosen);
    add_lab_load(*lab, chosen);
    add_steady(*lab, chosen);
    add_lab_compare(*lab, chosen);
}

}  // namespace lab
