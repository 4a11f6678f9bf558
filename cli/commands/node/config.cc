#include <ifaddrs.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "broker/exposure.h"
#include "broker/node/start_check.h"
#include "broker/settings.h"
#include "cli/commands/common/options.h"
#include "cli/node/configuration.h"
#include "cli/node/logging.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/config/differences.h"
#include "common/config/options_doc.h"
#include "common/config/problems.h"
#include "common/io/host.h"
#include "common/io/loopback.h"

namespace cli {
namespace {

struct ListenerRow {
    std::string name, listens, told;
};

std::string listens_on(const std::string& host, uint16_t port) {
    return io::host_port(host.empty() ? "*" : host, port);
}

/// The listeners that `serve` would open.
std::vector<ListenerRow> listeners_of(const config::ServerProperties& properties,
                                      const broker::Settings& settings) {
    std::vector<ListenerRow> out;
    for (const auto& l : settings.listeners)
        out.push_back({l.name, listens_on(l.host, l.port),
                       io::host_port(l.advertised_host, l.advertised_port)});
    if (const auto& own = properties.controller_listener)
        out.push_back({own->name, listens_on(own->host, own->port), settings.cluster.address});
    return out;
}

std::set<std::string> interface_addresses() {
    std::set<std::string> out;
    ifaddrs* all = nullptr;
    if (::getifaddrs(&all) != 0) return out;
    for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
        std::array<char, NI_MAXHOST> text{};
        if (one->ifa_addr == nullptr) continue;
        const socklen_t size =
            one->ifa_addr->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
        if (::getnameinfo(one->ifa_addr, size, text.data(), text.size(), nullptr, 0,
                          NI_NUMERICHOST) == 0)
            out.insert(text.data());
    }
    ::freeifaddrs(all);
    return out;
}

/// Finds a voter that has the id of another machine, as when `{ordinal}` counts from 1 and the
/// voters from 0. Names are not resolved, so that the check does not wait for DNS.
std::optional<std::string> misplaced_voter(const std::vector<config::VoterConfig>& voters,
                                           base::BrokerId id) {
    const auto short_name = [](const std::string& host) {
        return absl::AsciiStrToLower(host.substr(0, host.find('.')));
    };
    const std::set<std::string> addresses = interface_addresses();
    const auto is_here = [&](const config::VoterConfig& voter) {
        return !io::is_loopback(voter.host) &&
               (addresses.contains(voter.host) ||
                short_name(voter.host) == short_name(io::host_name()));
    };
    const auto own = std::ranges::find(voters, id.value, &config::VoterConfig::id);
    if (own == voters.end() || io::is_loopback(own->host) || is_here(*own)) return std::nullopt;
    const auto here = std::ranges::find_if(voters, is_here);
    if (here == voters.end()) return std::nullopt;
    return absl::StrCat("node.id is ", id.value, ", but controller.quorum.voters has node ",
                        id.value, " on ", own->host, " and node ", here->id, " on this machine, ",
                        here->host, "; make the ids agree");
}

using broker::Exposure;

Json exposures_json(const std::vector<Exposure>& exposures) {
    auto out = Json::array();
    for (const auto& one : exposures)
        out.push_back({{"kind", one.kind},
                       {"subject", one.subject},
                       {"risk", one.risk},
                       {"remedy", one.remedy}});
    return out;
}

void print_exposures(const std::vector<Exposure>& exposures) {
    if (exposures.empty()) return;
    std::printf("\nStill open:\n");
    for (const auto& one : exposures) std::printf("  %s\n", displayable(one.text()).c_str());
}

/// Whether a node can be started so; nothing is touched.
struct Check {
    Configuration configuration;
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto sources, configuration.sources());
        if (const auto problems = config::config_problems(sources); !problems.empty())
            return refuse(problems);
        ASSIGN_OR_RETURN(const auto properties, config::read_server_properties(sources));
        const auto settings = broker::settings_from(properties);
        if (const auto problem = misplaced_voter(properties.voters, settings.id))
            return refuse({config::ConfigProblem{"", *problem}});
        log_to_stderr("warning");
        if (const auto status = broker::check_start(settings); !status.ok())
            return refuse({config::ConfigProblem{"", base::message(status)}});
        auto exposures = broker::find_exposures(settings);
        std::ranges::move(broker::find_readable_secrets(settings.static_configs),
                          std::back_inserter(exposures));
        accept(listeners_of(properties, settings), properties, settings.id, exposures);
        return base::ok();
    }

  private:
    base::Status refuse(const std::vector<config::ConfigProblem>& problems) const {
        auto json = Json::array();
        std::string all;
        for (const auto& p : problems) {
            json.push_back({{"from", p.from}, {"problem", p.what}});
            all += (all.empty() ? "" : "\n") + p.text();
        }
        if (common.format == Format::json) print_json({{"ok", false}, {"problems", json}});
        return with_exit_code(Exit::error, base::invalid(all));
    }

    void accept(const std::vector<ListenerRow>& listeners,
                const config::ServerProperties& properties, base::BrokerId id,
                const std::vector<Exposure>& exposures) const {
        if (common.format == Format::json) {
            auto open = Json::array();
            for (const auto& l : listeners)
                open.push_back({{"name", l.name}, {"listens", l.listens}, {"told", l.told}});
            const auto rows = [](const auto& options) {
                auto out = Json::array();
                for (const auto& one : options)
                    out.push_back({{"key", one.key}, {"from", one.from}, {"why", one.why}});
                return out;
            };
            return print_json({{"ok", true},
                               {"node", id.value},
                               {"listeners", open},
                               {"ignored", rows(properties.ignored)},
                               {"unenforced", rows(properties.unenforced)},
                               {"open", exposures_json(exposures)}});
        }
        for (const auto& one : properties.ignored)
            std::printf("%s: %s is ignored: %s\n", one.from.c_str(), one.key.c_str(),
                        one.why.c_str());
        for (const auto& one : properties.unenforced)
            std::printf("warning: %s: %s is not enforced: %s\n", one.from.c_str(), one.key.c_str(),
                        one.why.c_str());
        std::printf("OK: node %d\n", id.value);
        Table table({"LISTENER", "LISTENS ON", "ADVERTISED AS"});
        for (const auto& l : listeners) table.add({l.name, l.listens, l.told});
        table.print();
        print_exposures(exposures);
    }
};

}  // namespace

void add_config(CLI::App& app, Chosen& chosen) {
    CLI::App* config = add_command_group(app, "config", "The options of brokers and topics");
    auto [command, check] = add_command<Check>(
        *config, chosen, "check",
        "Validate a configuration, and show its listeners and what is still open");
    add_configuration_options(*command, check->configuration);
    add_format_option(*command, check->common);
    add_config_explain(*config, chosen);
    add_config_migrate(*config, chosen);
    add_document_command(*config, chosen, "docs", "Options reference, as in docs/options.md",
                         config::options_markdown);
    add_document_command(*config, chosen, "differences",
                         "Differences from Kafka, as in docs/compatibility.md",
                         config::differences_markdown);
}

}  // namespace cli
