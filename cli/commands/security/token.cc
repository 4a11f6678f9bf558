#include <algorithm>
#include <cstdio>
#include <map>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/cluster/tokens.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/io/shard.h"

namespace cli {
namespace {

/// Accepts "ann" and "User:ann".
std::string user_principal(const std::string& name) {
    return name.empty() || name.starts_with("User:") ? name : "User:" + name;
}

/// The remaining time by this machine's clock, such as "24 h".
std::string time_left(base::TimestampMs until) {
    const int64_t ms = until - io::wall_clock();
    if (ms <= 0) return "expired";
    constexpr std::pair<int64_t, const char*> units[] = {
        {86'400'000, " d"}, {3'600'000, " h"}, {60'000, " min"}};
    for (const auto& [unit_ms, name] : units)
        if (ms >= 2 * unit_ms) return std::to_string((ms + unit_ms / 2) / unit_ms) + name;
    return std::to_string(ms / 1000) + " s";
}

Json json_of(const DelegationToken& token, bool with_secret) {
    Json out{
        {"token", token.id},          {"owner", token.owner},      {"requester", token.requester},
        {"renewers", token.renewers}, {"issued_ms", token.issued}, {"expires_ms", token.expires},
        {"ends_ms", token.max_expiry}};
    if (with_secret) out["secret"] = token.secret;
    return out;
}

/// Adds a duration option whose value is stored in milliseconds.
CLI::Option* add_period(CLI::App& command, const std::string& name, int64_t& to_ms,
                        const std::string& text) {
    const std::map<std::string, int64_t> units{
        {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
    return command.add_option(name, to_ms, text + ": 30m, 24h, 7d")
        ->transform(
            CLI::AsNumberWithUnit(units, CLI::AsNumberWithUnit::UNIT_REQUIRED).description(""))
        ->check(CLI::Validator(
            [](const std::string& ms) {
                return ms.starts_with('-') || ms == "0" ? "it must be longer than 0" : "";
            },
            ""));
}

struct TokenCreate {
    Common common;
    std::string owner;
    std::vector<std::string> renewers;
    int64_t lifetime_ms = 0;

    base::Status run() const {
        std::vector<std::string> principals;
        for (const std::string& name : renewers) principals.push_back(user_principal(name));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        // If a response is lost, the retry creates a second token. The first stays unused and
        // expires.
        ASSIGN_OR_RETURN(const DelegationToken token, client.retry([&] {
            return create_token(client, user_principal(owner), principals, lifetime_ms);
        }));
        if (common.format == Format::json) {
            print_json(json_of(token, true));
            return base::ok();
        }
        std::printf("created token %s of %s\nsecret: %s\nexpires in %s, if renewed in %s\n",
                    token.id.c_str(), token.owner.c_str(), token.secret.c_str(),
                    time_left(token.expires).c_str(), time_left(token.max_expiry).c_str());
        return base::ok();
    }
};

struct TokenList {
    Common common;
    std::string owner;
    bool secrets = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto tokens,
                         client.retry([&] { return find_tokens(client, user_principal(owner)); }));
        auto json = Json::array();
        std::vector<std::string> head{"TOKEN", "OWNER", "RENEWERS", "EXPIRES IN", "ENDS IN"};
        if (secrets) head.emplace_back("SECRET");
        Table table(std::move(head));
        for (const DelegationToken& token : tokens) {
            json.push_back(json_of(token, secrets));
            const std::string renewers = absl::StrJoin(token.renewers, ", ");
            std::vector<std::string> row{token.id, token.owner, renewers.empty() ? "-" : renewers,
                                         time_left(token.expires), time_left(token.max_expiry)};
            if (secrets) row.push_back(token.secret);
            table.add(std::move(row));
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

/// `renew` and `expire`. They take the token's id, to keep its secret off the command line.
struct TokenChange {
    Common common;
    bool renews = false;
    std::string id;
    int64_t period_ms = 0;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto tokens, client.retry([&] { return find_tokens(client, ""); }));
        const auto token = std::ranges::find(tokens, id, &DelegationToken::id);
        if (token == tokens.end())
            return base::not_found("there is no token " + id +
                                   " that you may see\nTo see which there are: moldau token list");
        ASSIGN_OR_RETURN(const base::TimestampMs expires,
                         client.retry([&] { return change(client, *token); }));
        print_result(expires);
        return base::ok();
    }

    bool deletes() const { return !renews && period_ms == 0; }

    base::Result<base::TimestampMs> change(KafkaClient& client,
                                           const DelegationToken& token) const {
        if (renews) return renew_token(client, token, period_ms);
        return expire_token(client, token, deletes() ? -1 : period_ms);
    }

    void print_result(base::TimestampMs expires) const {
        if (common.format == Format::json) {
            if (deletes()) print_json({{"deleted", id}});
            else print_json({{"token", id}, {"expires_ms", expires}});
        } else if (deletes()) {
            std::printf("deleted token %s\n", id.c_str());
        } else {
            std::printf("token %s expires in %s\n", id.c_str(), time_left(expires).c_str());
        }
    }
};

}  // namespace

void add_token(CLI::App& app, Chosen& chosen) {
    CLI::App* token = add_command_group(
        app, "token", "Manage delegation tokens, with which programs log in as their owner");
    auto [create, create_options] =
        add_command<TokenCreate>(*token, chosen, "create", "Create a token, and print its secret");
    create->add_option("--owner", create_options->owner,
                       "The user that it is for (default: who asks)");
    each_once(create->add_option("--renewer", create_options->renewers,
                                 "Another user that may renew and expire it"));
    add_period(*create, "--lifetime", create_options->lifetime_ms,
               "How long it can be renewed, within delegation.token.max.lifetime.ms");
    add_common_options(*create, create_options->common);

    auto [list, list_options] =
        add_command<TokenList>(*token, chosen, "list", "List tokens that you may see");
    list->add_option("--owner", list_options->owner, "Only those that this user owns or may renew");
    list->add_flag("--secrets", list_options->secrets, "With what to log in with");
    add_common_options(*list, list_options->common);

    auto [renew, renew_options] =
        add_command<TokenChange>(*token, chosen, "renew", "Have a token expire later");
    renew_options->renews = true;
    renew->add_option("TOKEN", renew_options->id, "Its id")->required();
    add_period(*renew, "--for", renew_options->period_ms,
               "From now on, within delegation.token.expiry.time.ms");
    add_common_options(*renew, renew_options->common);

    auto [expire, expire_options] = add_command<TokenChange>(
        *token, chosen, "expire", "Delete a token, which ends its connections, or expire it later");
    expire->add_option("TOKEN", expire_options->id, "Its id")->required();
    add_period(*expire, "--in", expire_options->period_ms, "From now on (default: at once)");
    add_common_options(*expire, expire_options->common);
}

}  // namespace cli
