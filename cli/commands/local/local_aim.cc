// Faults that are aimed at requests: `local aim`, `local aimed` and `local disarm`.
#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cli/commands/local/local.h"
#include "cli/local/faults.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

/// The aimed faults of the cluster in a directory.
struct AimedRules {
    Directory directory;
    Common common;

    local::Faults faults() const { return local::Faults(directory.absolute()); }
    uint64_t hits(uint32_t id) const { return faults().rule_files().hits(id); }

    base::Result<broker::ArmedRule> find(uint32_t id) const {
        RETURN_IF_ERROR(local::find_brokers(directory.absolute()).status());
        for (const broker::ArmedRule& one : faults().armed())
            if (one.id == id) return one;
        return base::not_found(absl::StrCat("rule ", id, " is not armed\nTo see which are: moldau ",
                                            local::local_command("aimed", directory.path)));
    }

    base::Status wait_until_applied() const {
        ASSIGN_OR_RETURN(const auto folders, local::find_brokers(directory.absolute()));
        return faults().wait_until_applied(folders, common.deadline());
    }

    void print(const std::vector<broker::ArmedRule>& rules) const {
        Table table({"ID", "HITS", "RULE"});
        auto json = Json::array();
        for (const broker::ArmedRule& one : rules) {
            const uint64_t count = hits(one.id);
            table.add({std::to_string(one.id), std::to_string(count), one.text});
            json.push_back({{"id", one.id}, {"rule", one.text}, {"hits", count}});
        }
        print_table_or_json(common.format, table, json);
    }

    void add_options(CLI::App& command) {
        directory.add_option(command);
        add_format_option(command, common);
    }
};

struct AimRule {
    AimedRules rules;
    std::vector<std::string> words;

    base::Status run() const {
        const std::string text = absl::StrJoin(words, " ");
        ASSIGN_OR_RETURN(const kafka::FaultRule rule, kafka::parse_fault_rule(text));
        const std::string path = rules.directory.absolute();
        RETURN_IF_ERROR(rule.broker ? rules.directory.broker(*rule.broker).status()
                                    : local::find_brokers(path).status());
        ASSIGN_OR_RETURN(const auto lock, local::CommandLock::take(path));
        ASSIGN_OR_RETURN(const uint32_t id, rules.faults().arm(text));
        RETURN_IF_ERROR(rules.wait_until_applied());
        rules.print({{id, text, rule}});
        return base::ok();
    }
};

struct ListRules {
    AimedRules rules;
    std::optional<uint32_t> awaited;

    base::Status run() const {
        RETURN_IF_ERROR(local::find_brokers(rules.directory.absolute()).status());
        if (awaited) return wait_for_hit(*awaited);
        rules.print(rules.faults().armed());
        return base::ok();
    }

    base::Status wait_for_hit(uint32_t id) const {
        constexpr std::chrono::milliseconds poll_interval{10};
        ASSIGN_OR_RETURN(const broker::ArmedRule rule, rules.find(id));
        for (const auto deadline = rules.common.deadline(); rules.hits(id) == 0;) {
            if (std::chrono::steady_clock::now() > deadline)
                return absl::DeadlineExceededError("no request has hit `" + rule.text + "`");
            std::this_thread::sleep_for(poll_interval);
        }
        rules.print({rule});
        return base::ok();
    }
};

struct DisarmRules {
    AimedRules rules;
    std::optional<uint32_t> id;

    base::Status run() const {
        const std::string path = rules.directory.absolute();
        RETURN_IF_ERROR(id ? rules.find(*id).status() : local::find_brokers(path).status());
        ASSIGN_OR_RETURN(const auto lock, local::CommandLock::take(path));
        auto chosen = rules.faults().armed();
        std::erase_if(chosen, [&](const auto& one) { return one.id != id.value_or(one.id); });
        for (const auto& one : chosen) RETURN_IF_ERROR(rules.faults().disarm(one.id));
        RETURN_IF_ERROR(rules.wait_until_applied());
        rules.print(chosen);
        for (const auto& one : chosen)
            if (rules.hits(one.id) == 0)
                return with_exit_code(
                    Exit::unmet, base::precondition("no request has hit `" + one.text +
                                                    "`, so a test that relied on it says nothing"));
        return base::ok();
    }
};

}  // namespace

void add_local_aim(CLI::App& local, Chosen& chosen) {
    auto [aim, aim_options] = add_command<AimRule>(
        local, chosen, "aim", "Close, delay, hold, kill or fail when a request matches");
    aim->add_option("RULE", aim_options->words,
                    "close|delay TIME|hold|kill|fail ERROR, before|after, an API or any, and "
                    "topic=, group=, transactional-id=, client=, broker=, nth=, times=")
        ->required();
    aim_options->rules.add_options(*aim);

    auto [list, list_options] =
        add_command<ListRules>(local, chosen, "aimed", "Show the armed rules, and their hits");
    list->add_option("--wait", list_options->awaited, "Wait until a request has hit this rule");
    list_options->rules.add_options(*list);
    add_timeout_option(*list, list_options->rules.common);

    auto [disarm, disarm_options] = add_command<DisarmRules>(
        local, chosen, "disarm", "End rules; exit with 3 if no request has hit one of them");
    disarm->add_option("ID", disarm_options->id, "The rule (default: all)");
    disarm_options->rules.add_options(*disarm);
}

}  // namespace cli
