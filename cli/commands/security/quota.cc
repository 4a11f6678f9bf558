#include <cstdio>
#include <nlohmann/json.hpp>

#include "base/contains.h"
#include "cli/client/kafka_client.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "kafka/messages/alter_client_quotas.h"
#include "kafka/messages/describe_client_quotas.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

using AlterQuotas = kafka::AlterClientQuotasRequest;
using DescribeQuotas = kafka::DescribeClientQuotasRequest;

/// The subject of a quota: a user, a client id, both, or an IP address.
struct QuotaEntity {
    std::string user, client_id, ip;
    std::vector<std::string> defaults;

    struct Part {
        std::string type;
        std::optional<std::string> name;  // nullopt: the default entity
    };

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

    std::vector<Part> parts() const {
        std::vector<Part> out;
        for (const auto& [type, name] :
             {std::pair{"user", &user}, {"client-id", &client_id}, {"ip", &ip}}) {
            if (!name->empty()) out.push_back({type, *name});
            else if (base::contains(defaults, type)) out.push_back({type, std::nullopt});
        }
        return out;
    }
};

struct QuotaSet {
    Common common;
    QuotaEntity entity;
    std::vector<std::string> values;
    std::vector<std::string> removed;

    base::Status run() const {
        AlterQuotas request;
        auto& entry = request.entries.emplace_back();
        for (const auto& [type, name] : entity.parts()) entry.entity.push_back({type, name});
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
        RETURN_IF_ERROR(client.retry([&] { return alter(client, request); }));
        if (common.format == Format::json) print_json({{"set", values}, {"deleted", removed}});
        else std::printf("changed\n");
        return base::ok();
    }

    static base::Status alter(KafkaClient& client, const AlterQuotas& request) {
        ASSIGN_OR_RETURN(const auto response,
                         client.call<kafka::AlterClientQuotasResponse>(request));
        for (const auto& result : response.entries)
            RETURN_IF_ERROR(check_error(result, "can't change the quota"));
        return base::ok();
    }
};

struct QuotaList {
    Common common;
    QuotaEntity entity;

    using Response = kafka::DescribeClientQuotasResponse;

    base::Status run() const {
        constexpr int8_t match_exact = 0, match_default = 1;
        DescribeQuotas request;
        for (const auto& [type, name] : entity.parts())
            request.components.push_back({type, name ? match_exact : match_default, name});
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const Response response,
                         client.retry([&] { return describe(client, request); }));
        print(response);
        return base::ok();
    }

    static base::Result<Response> describe(KafkaClient& client, const DescribeQuotas& request) {
        ASSIGN_OR_RETURN(auto response, client.call<Response>(request));
        RETURN_IF_ERROR(check_error(response, "can't list quotas"));
        return response;
    }

    void print(const Response& response) const {
        auto json = Json::array();
        Table table({"WHOSE", "QUOTA", "VALUE"});
        for (const auto& entry : response.entries.value_or(std::vector<Response::EntryData>{})) {
            std::string entity_text;
            Json entity_json = Json::object();
            for (const auto& [type, name] : entry.entity) {
                entity_text +=
                    (entity_text.empty() ? "" : ", ") + type + " " + name.value_or("(default)");
                entity_json[type] = name ? Json(*name) : nullptr;
            }
            Json values = Json::object();
            for (const auto& [key, value] : entry.values) {
                values[key] = value;
                table.add({entity_text, key, fmt::format("{:.15g}", value)});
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
