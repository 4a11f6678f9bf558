#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/quotas.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

/// The subject of a quota: a user, a client id, both, or an IP address.
struct QuotaEntity {
    std::string user, client_id, ip;
    std::vector<std::string> defaults;

    void add_options(CLI::App& command) {
        command.add_option("--user", user, "A user");
        command.add_option("--client-id", client_id, "A client id; with --user, that user's alone");
        command.add_option("--ip", ip, "An IP address, for connection_creation_rate");
        each_once(
            command.add_option("--default", defaults,
                               "user, client-id or ip: those that have no quota of their own"))
            ->allow_extra_args(false)  // the next word is a quota
            ->check(CLI::IsMember({"user", "client-id", "ip"}));
    }

    QuotaParts parts() const {
        const auto given = [&](const char* type, const std::string& name) {
            return !name.empty() || base::contains(defaults, type) ? std::optional(name)
                                                                   : std::nullopt;
        };
        return quota_parts({given("user", user), given("client-id", client_id), given("ip", ip)});
    }
};

struct QuotaSet {
    Common common;
    QuotaEntity entity;
    std::vector<std::string> values;
    std::vector<std::string> removed;

    base::Status run() const {
        QuotaAlteration entry{entity.parts(), {}};
        if (entry.entity.empty())
            return base::invalid("whose quota?\nSay --user, --client-id, --ip or --default.");
        for (const std::string& text : values) {
            const size_t equals = text.find('=');
            double value = 0;
            if (equals == std::string::npos ||
                !CLI::detail::lexical_cast(text.substr(equals + 1), value))
                return base::invalid("'" + text +
                                     "' is not KEY=NUMBER, as in producer_byte_rate=1000000");
            entry.ops.push_back({text.substr(0, equals), value, false});
        }
        for (const std::string& key : removed) entry.ops.push_back({key, 0, true});
        if (entry.ops.empty())
            return base::invalid("nothing to change\nGive KEY=NUMBER or --delete KEY.");
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        RETURN_IF_ERROR(client.retry([&] { return alter_quota(client, entry); }));
        if (common.format == Format::json) print_json({{"set", values}, {"deleted", removed}});
        else std::printf("changed\n");
        return base::ok();
    }
};

struct QuotaList {
    Common common;
    QuotaEntity entity;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto quotas,
                         client.retry([&] { return describe_quotas(client, entity.parts()); }));
        print(quotas);
        return base::ok();
    }

    void print(const std::vector<DescribedQuota>& quotas) const {
        auto json = Json::array();
        Table table({"WHOSE", "QUOTA", "VALUE"});
        for (const auto& entry : quotas) {
            Json entity_json = Json::object();
            for (const auto& [type, name] : entry.entity)
                entity_json[type] = name ? Json(*name) : nullptr;
            Json values = Json::object();
            for (const auto& [key, value] : entry.values) {
                values[key] = value;
                table.add({quota_entity_text(entry.entity), key, fmt::format("{:.15g}", value)});
            }
            json.push_back({{"entity", entity_json}, {"quotas", values}});
        }
        print_table_or_json(common.format, table, json);
    }
};

}  // namespace

void add_quota(CLI::App& app, Chosen& chosen) {
    CLI::App* quota = add_command_group(app, "quota", "Limit what clients may use of each broker");
    auto [set, set_options] = add_command<QuotaSet>(*quota, chosen, "set", "Set and remove quotas");
    set->add_option("QUOTA", set_options->values,
                    "KEY=NUMBER: producer_byte_rate, consumer_byte_rate, request_percentage, "
                    "controller_mutation_rate, connection_creation_rate");
    each_once(set->add_option("--delete", set_options->removed, "A key whose limit is removed"));
    set_options->entity.add_options(*set);
    add_common_options(*set, set_options->common);

    auto [list, list_options] = add_command<QuotaList>(*quota, chosen, "list", "List quotas");
    list_options->entity.add_options(*list);
    add_common_options(*list, list_options->common);
}

}  // namespace cli
