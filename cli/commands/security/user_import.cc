#include <algorithm>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "cli/cluster/user_dump.h"
#include "cli/cluster/users.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

base::Result<StoredCredentials> read_user_dump(std::istream& in) {
    constexpr size_t max_line_bytes = size_t{16} << 20;
    UserDump dump;
    std::vector<char> buffer(max_line_bytes);
    while (in.getline(buffer.data(), static_cast<std::streamsize>(buffer.size())))
        RETURN_IF_ERROR(dump.add_line(buffer.data()));
    if (!in.eof()) return base::invalid("it can't be read, or has a line longer than 16 MiB");
    return dump.credentials();
}

struct UserImport {
    Common common;
    std::string file;
    std::vector<std::string> only;
    bool overwrite = false;
    bool dry_run = false;

    base::Result<StoredCredentials> selected_credentials() const {
        std::ifstream opened;
        if (file != "-") opened.open(file);
        if (file != "-" && !opened) return base::not_found("can't open " + file);
        auto all = read_user_dump(file == "-" ? std::cin : opened);
        if (!all.ok())
            return base::invalid((file == "-" ? "standard input" : file) + ": " +
                                 base::message(all.status()));
        if (only.empty()) return all;
        StoredCredentials out;
        for (const std::string& user : only) {
            const auto is_users = [&](const auto& row) { return row.first.first == user; };
            if (std::ranges::none_of(*all, is_users))
                return base::not_found("the dump has no user '" + user + "'");
            std::ranges::copy_if(*all, std::inserter(out, out.end()), is_users);
        }
        return out;
    }

    base::Status run() const {
        ASSIGN_OR_RETURN(const StoredCredentials credentials, selected_credentials());
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto users, client.retry([&] { return list_scram_users(client); }));
        std::set<std::string> existing;
        for (const ScramUser& user : users) existing.insert(user.name);
        StoredCredentials wanted;
        auto json = Json::array();
        Table table({"USER", "MECHANISM", "RESULT"});
        for (const auto& [key, credential] : credentials) {
            // By name: a second mechanism would give another cluster's user the rights of ours.
            const bool exists = existing.contains(key.first);
            const char* const result = exists ? (overwrite ? "replaced" : "skipped") : "imported";
            if (!exists || overwrite) wanted.emplace(key, credential);
            const std::string mechanism = mechanism_name(key.second);
            json.push_back({{"user", key.first}, {"mechanism", mechanism}, {"result", result}});
            table.add({key.first, mechanism, result});
        }
        if (!dry_run)
            RETURN_IF_ERROR(client.retry([&] { return store_credentials(client, wanted); }));
        print_table_or_json(common.format, table, json);
        if (credentials.empty()) std::fputs("the dump has no SCRAM users\n", stderr);
        if (wanted.size() < credentials.size())
            std::fputs("users that exist here were skipped; --overwrite replaces them\n", stderr);
        if (dry_run) std::fputs("dry run: nothing was changed\n", stderr);
        return base::ok();
    }
};

}  // namespace

void add_user_import(CLI::App& user, Chosen& chosen) {
    auto [command, options] = add_command<UserImport>(
        user, chosen, "import", "Copy Kafka's SCRAM users with their passwords");
    command
        ->add_option("FILE", options->file,
                     "The output of kafka-dump-log.sh --cluster-metadata-decoder; - for standard "
                     "input")
        ->required();
    each_once(command->add_option("--user", options->only, "Only this user; may be repeated"));
    command->add_flag("--overwrite", options->overwrite,
                      "Replace the passwords of users that exist here");
    command->add_flag("--dry-run", options->dry_run, "Show the users, and change nothing");
    add_common_options(*command, options->common);
}

}  // namespace cli
