#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cli/node/configuration.h"
#include "cli/terminal/command.h"
#include "cli/terminal/files.h"
#include "cli/terminal/output.h"
#include "common/base/text_file.h"
#include "common/config/migration.h"

namespace cli {
namespace {

std::string name_of(config::MigratedKey::Fate fate) {
    constexpr std::array<const char*, 4> names{"used", "changed", "ignored", "refused"};
    return names[static_cast<size_t>(fate)];
}

void print(const config::Migration& migration) {
    Table table({"LINE", "KEY", "IS", "WHY"});
    for (const auto& key : migration.keys)
        table.add({std::to_string(key.line), key.key, name_of(key.fate), key.why});
    table.print();
    for (const auto& what : migration.to_do) std::printf("to do: %s\n", what.c_str());
}

void print_as_json(const config::Migration& migration) {
    auto keys = Json::array();
    for (const auto& key : migration.keys)
        keys.push_back(
            {{"line", key.line}, {"key", key.key}, {"is", name_of(key.fate)}, {"why", key.why}});
    print_json({{"keys", keys}, {"to_do", migration.to_do}, {"file", migration.shown}});
}

struct Migrate {
    std::string file;
    std::string out;
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(const std::string text, base::read_text_file(file));
        const auto migration = config::migrate(text);
        if (!migration.ok()) return base::invalid(file + " " + base::message(migration.status()));
        if (common.format == Format::json) print_as_json(*migration);
        else print(*migration);
        if (!out.empty()) RETURN_IF_ERROR(write(migration->text));
        const auto refused = std::ranges::count(migration->keys, config::MigratedKey::Fate::refused,
                                                &config::MigratedKey::fate);
        if (refused == 0 && migration->to_do.empty()) return base::ok();
        const auto open = refused + static_cast<int64_t>(migration->to_do.size());
        return base::precondition("there is something to decide first: " + counted(open, "line") +
                                  " above, refused or to do");
    }

  private:
    base::Status write(const std::string& text) const {
        std::error_code error;
        if (std::filesystem::exists(out, error))
            return base::already_exists(out + " exists already; nothing was written");
        return write_file(out, text, secret_mode);  // it has Kafka's passwords
    }
};

}  // namespace

void add_config_migrate(CLI::App& config, Chosen& chosen) {
    auto [command, migrate] = add_command<Migrate>(
        config, chosen, "migrate",
        "Convert a Kafka broker's configuration, and show what becomes of each key");
    command->add_option("FILE", migrate->file, "Kafka's server.properties")->required();
    command->add_option("--write", migrate->out,
                        "Write the converted configuration to this new file");
    add_format_option(*command, migrate->common);
}

}  // namespace cli
