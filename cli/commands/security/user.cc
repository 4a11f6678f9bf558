#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/users.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/password.h"
#include "cli/terminal/shell_quote.h"
#include "common/kafka_client/secret.h"
#include "common/security/identity/scram.h"

namespace cli {
namespace {

/// Returns null if there is no such user.
const ScramUser* find_user(const std::vector<ScramUser>& users, const std::string& name) {
    const auto found = std::ranges::find(users, name, &ScramUser::name);
    return found == users.end() ? nullptr : &*found;
}

base::Status no_such_user(const std::string& name) {
    return base::not_found("there is no user '" + name + "'\nTo see all: moldau user list");
}

/// `user create` and `user password`.
struct SetPassword {
    Common common;
    bool is_new = false;
    std::string name;
    std::string mechanism = "SCRAM-SHA-256";
    std::string file;
    bool generate = false;

    void add_options(CLI::App& command) {
        command.add_option("NAME", name, "The user")->required();
        command.add_option("--mechanism", mechanism, "How the user logs in")
            ->check(CLI::IsMember({"SCRAM-SHA-256", "SCRAM-SHA-512"}))
            ->capture_default_str();
        CLI::Option* from =
            command.add_option("--password-file", file,
                               "A file whose first line is the password (default: standard input, "
                               "or asked for)");
        command.add_flag("--generate", generate, "Draw a password, and print it")->excludes(from);
        add_common_options(command, common);
    }

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto users, client.retry([&] { return list_scram_users(client); }));
        const bool exists = find_user(users, name) != nullptr;
        if (is_new && exists)
            return base::already_exists("there is a user '" + name +
                                        "' already\nTo change the password: moldau user password " +
                                        shell_quoted(name));
        if (!is_new && !exists) return no_such_user(name);
        std::string password;
        if (generate) {
            password = kafka_client::random_secret();
        } else {
            ASSIGN_OR_RETURN(password, read_password(file, "Password of " + name));
        }
        // Reconnect, as typing the password may take longer than the timeout.
        ASSIGN_OR_RETURN(client, KafkaClient::connect(common));
        const auto hash = *identity::scram_hash(mechanism);
        RETURN_IF_ERROR(client.retry([&] { return set_password(client, name, hash, password); }));
        print_result(password);
        return base::ok();
    }

    void print_result(const std::string& password) const {
        const char* done = is_new ? "created" : "changed";
        if (common.format == Format::json) {
            Json out{{done, name}, {"mechanism", mechanism}};
            if (generate) out["password"] = password;
            print_json(out);
            return;
        }
        std::printf("%s %s\n", done, name.c_str());
        if (generate) std::printf("password: %s\n", password.c_str());
    }
};

struct UserList {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto users, client.retry([&] { return list_scram_users(client); }));
        auto json = Json::array();
        Table table({"USER", "MECHANISMS"});
        for (const ScramUser& user : users) {
            auto mechanisms = Json::array();
            std::string text;
            for (const auto& [mechanism, iterations] : user.credentials) {
                mechanisms.push_back({{"mechanism", mechanism}, {"iterations", iterations}});
                text += (text.empty() ? "" : ", ") + mechanism;
            }
            json.push_back({{"user", user.name}, {"credentials", mechanisms}});
            table.add({user.name, text});
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

struct UserDelete {
    Common common;
    std::string name;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto users, client.retry([&] { return list_scram_users(client); }));
        const ScramUser* user = find_user(users, name);
        if (user == nullptr) return no_such_user(name);
        RETURN_IF_ERROR(remove_credentials(client, *user));
        if (common.format == Format::json) print_json({{"deleted", name}});
        else std::printf("deleted %s\n", name.c_str());
        return base::ok();
    }
};

}  // namespace

void add_user(CLI::App& app, Chosen& chosen) {
    CLI::App* user = add_command_group(app, "user", "Manage users that log in by SCRAM");
    auto [create, create_options] =
        add_command<SetPassword>(*user, chosen, "create", "Create a user with a password");
    create_options->is_new = true;
    create_options->add_options(*create);

    auto [password, password_options] =
        add_command<SetPassword>(*user, chosen, "password", "Change the password of a user");
    password_options->add_options(*password);

    add_client_command<UserList>(*user, chosen, "list", "List users");

    add_user_import(*user, chosen);

    auto [remove, remove_options] = add_command<UserDelete>(
        *user, chosen, "delete", "Delete a user, whose connections end; ACLs stay");
    remove->add_option("NAME", remove_options->name, "The user")->required();
    add_common_options(*remove, remove_options->common);
}

}  // namespace cli
