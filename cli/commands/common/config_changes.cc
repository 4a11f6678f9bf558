#include "cli/commands/common/config_changes.h"

#include <chrono>
#include <nlohmann/json.hpp>

#include "cli/cluster/overview.h"
#include "cli/commands/common/offset_changes.h"
#include "cli/partitions/retention.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"

namespace cli {
namespace {

constexpr const char* kConfigChangeFailed = "can't change the configuration";

Json removal_rows(const RetentionPlan& plan) {
    auto rows = Json::array();
    const auto add = [&](const TopicPartition& partition, const Json& records, const Removal& of) {
        rows.push_back({{"topic", partition.first},
                        {"partition", partition.second},
                        {"messages", records},
                        {"bytes", of.bytes ? Json(*of.bytes) : Json()},
                        {"cause", of.cause.empty() ? Json() : Json(of.cause)}});
    };
    for (const auto& [partition, removal] : plan.removals) add(partition, removal.records, removal);
    for (const auto& [partition, reason] : plan.errors) add(partition, Json(), {});
    return rows;
}

/// `verb`: "removes" or "would remove".
void warn_of_removals(const RetentionPlan& plan, const Alteration& change,
                      const std::string& verb) {
    const bool is_one_broker = change.what == ConfigOf::broker && !change.owner.empty();
    if (const std::string summary = plan.summary(); !summary.empty())
        print_warning("this " + verb + " " + summary +
                      (is_one_broker ? ", unless another broker has a safer value" : ""));
    warn_of_denied_topics("the estimate of removed messages", rights::Operation::describe_configs,
                          plan.hidden);
}

std::string unknown_removals(const std::string& reason) {
    return "can't estimate how many messages this removes: " + reason;
}

}  // namespace

void ConfigChanges::add_options(CLI::App& command) {
    each_once(command.add_option("-c,--set,--config", set, "KEY=VALUE, any number of times"));
    each_once(
        command.add_option("--delete", unset, "KEY back to its default, any number of times"));
}

base::Result<Alteration> ConfigChanges::alteration(ConfigOf what, const std::string& owner) const {
    ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(set));
    Alteration change{what, owner, {pairs.begin(), pairs.end()}};
    for (const std::string& key : unset) change.options.emplace_back(key, std::nullopt);
    return change;
}

base::Status ConfigChanges::apply(KafkaClient& client, ConfigOf what,
                                  const std::string& owner) const {
    if (empty()) return base::ok();
    ASSIGN_OR_RETURN(const Alteration change, alteration(what, owner));
    return client.retry([&] { return alter_configs(client, {change}, kConfigChangeFailed); });
}

base::Status ConfigChanges::apply_and_report(KafkaClient& client, const Common& common,
                                             ConfigOf what, const std::string& owner) const {
    // A shorter retention is the remedy for a full disk, so the estimate must not hold it up.
    constexpr std::chrono::seconds estimate_timeout{5};
    ASSIGN_OR_RETURN(const Alteration change, alteration(what, owner));
    client.set_deadline(client.deadline_within(estimate_timeout));
    const auto plan = plan_retention(client, change);
    if (std::chrono::steady_clock::now() >= client.deadline())
        client.disconnect();  // a response may still arrive
    client.set_deadline(common.deadline());
    RETURN_IF_ERROR(apply(client, what, owner));
    if (!plan.ok()) {
        const std::string reason = base::message(plan.status());
        print_warning(unknown_removals(reason.substr(0, reason.find('\n'))));
        return base::ok();
    }
    warn_of_removals(*plan, change, "removes");
    if (!plan->errors.empty()) print_warning(unknown_removals(errors_text(plan->errors)));
    return base::ok();
}

base::Status ConfigChanges::preview(KafkaClient& client, Format format, ConfigOf what,
                                    const std::string& owner) const {
    ASSIGN_OR_RETURN(const Alteration change, alteration(what, owner));
    RETURN_IF_ERROR(client.retry([&] {
        return alter_configs(client, {change}, kConfigChangeFailed, /*validate_only=*/true);
    }));
    ASSIGN_OR_RETURN(const auto plan, client.retry([&] { return plan_retention(client, change); }));
    const Json rows = removal_rows(plan);
    if (format == Format::json || !rows.empty())
        print_partition_rows(format, {"TOPIC", "P", "MESSAGES", "BYTES", "CAUSE"}, rows);
    warn_of_removals(plan, change, "would remove");
    print_note("dry run: nothing was changed");
    if (plan.errors.empty()) return base::ok();
    return base::unavailable(unknown_removals(errors_text(plan.errors)));
}

void note_if_without_effect(const base::Option* option) {
    if (option != nullptr && !option->no_effect.empty())
        print_note(option->name + " has no effect: " + option->no_effect);
}

}  // namespace cli
