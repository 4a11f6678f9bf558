#include "cli/help/page.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace cli::help {

extern const std::string_view examples_txt;

namespace {

constexpr size_t kPageWidth = 100;
constexpr size_t kMaxLeftWidth = 32;
constexpr size_t kMaxOverviewExamples = 5;
constexpr auto kConnectionOptions =
    std::to_array<std::string_view>({"--bootstrap", "--command-config", "-X", "--profile"});

struct Row {
    std::string left;
    std::vector<std::string> words;  // lines break only between them
};

std::vector<std::string> words_of(const std::string& text) {
    return absl::StrSplit(text, absl::ByAnyChar(" \n"), absl::SkipEmpty());
}

std::string with_count(const Argument& argument, const std::string& value) {
    if (argument.unlimited) return value + "...";
    return absl::StrJoin(std::vector<std::string>(std::max(argument.count, 1), value), " ");
}

Row row_of(const Argument& argument) {
    Row row{absl::StrJoin(argument.names, ", "), words_of(argument.description)};
    if (row.left.starts_with("--")) row.left.insert(0, "    ");
    if (!argument.value.empty())
        row.left += (row.left.empty() ? "" : " ") + with_count(argument, argument.value);
    const auto note = [&row](const std::string& label, const std::string& text) {
        if (text.empty()) return;
        const std::string whole = "[" + label + text + "]";
        if (whole.size() <= kPageWidth - kMaxLeftWidth) return row.words.push_back(whole);
        for (std::string& word : words_of(whole)) row.words.push_back(std::move(word));
    };
    note("", argument.required ? "required" : "");
    note("one of: ", absl::StrJoin(argument.choices, ", "));
    note("", argument.range);
    note("default: ", argument.default_value);
    note("env: ", argument.variable);
    note("needs ", absl::StrJoin(argument.needs, ", "));
    note("not with ", absl::StrJoin(argument.excludes, ", "));
    return row;
}

std::string section(const std::string& title, const std::vector<Row>& rows) {
    if (rows.empty()) return "";
    size_t indent = 0;
    for (const Row& row : rows) indent = std::max(indent, row.left.size() + 4);
    indent = std::min(indent, kMaxLeftWidth);
    std::string out = "\n" + title + ":\n";
    for (const Row& row : rows) {
        std::string line = "  " + row.left;
        bool first = true;
        for (const std::string& word : row.words) {
            const bool fits =
                first ? line.size() + 2 <= indent : line.size() + 1 + word.size() <= kPageWidth;
            if (!fits) out += std::exchange(line, "") + "\n";
            line.resize(std::max(line.size() + 1, indent), ' ');
            line += word;
            first = false;
        }
        out += line + "\n";
    }
    return out;
}

std::string usage_line(const Command& command) {
    std::string out = "Usage: " + command.path;
    if (command.needs_command) return out + " COMMAND\n";
    out += " [OPTIONS]";
    for (const Argument& argument : command.positionals) {
        const std::string text = with_count(argument, argument.value);
        out += argument.required ? " " + text : " [" + text + "]";
    }
    return out + (command.commands.empty() ? "\n" : " [COMMAND]\n");
}

/// All examples that run the command, but only one each for its first few subcommands.
std::string examples_of(const Command& command) {
    std::string out;
    std::set<std::string> shown;
    const std::vector<std::string> entries = absl::StrSplit(std::string(examples_txt), "\n\n");
    for (const std::string& entry : entries) {
        const std::vector<std::string> lines = absl::StrSplit(entry, '\n', absl::SkipEmpty());
        if (lines.empty() || lines.back().starts_with('#')) continue;
        const std::string line = lines.back() + " ";
        const size_t at = line.find(command.path + " ");
        if (at == std::string::npos) continue;
        const auto rest = words_of(line.substr(at + command.path.size()));
        if (!rest.empty() && command.command(rest.front()) != nullptr &&
            (shown.size() == kMaxOverviewExamples || !shown.insert(rest.front()).second))
            continue;
        out += "\n  " + absl::StrJoin(lines, "\n  ") + "\n";
    }
    return out.empty() ? "" : "\nExamples:" + out;
}

}  // namespace

std::string page(const Command& command) {
    std::vector<Row> commands;
    for (const Command& child : command.commands)
        commands.push_back({child.name, words_of(child.description)});
    std::vector<Row> positionals;
    for (const Argument& argument : command.positionals) positionals.push_back(row_of(argument));
    std::vector<Row> options;
    std::vector<Row> connection;
    const bool connects = command.option("--profile") != nullptr;
    for (const Argument& argument : command.options) {
        const auto is_named = [&argument](std::string_view name) {
            return argument.has_name(name);
        };
        const bool is_connection_option =
            connects && std::ranges::any_of(kConnectionOptions, is_named);
        (is_connection_option ? connection : options).push_back(row_of(argument));
    }
    // The parser lists --help first; move it to the end.
    if (!options.empty()) std::rotate(options.begin(), options.begin() + 1, options.end());
    return command.description + "\n\n" + usage_line(command) + section("Commands", commands) +
           section("Arguments", positionals) + section("Options", options) +
           section("Connection options", connection) + examples_of(command);
}

}  // namespace cli::help
