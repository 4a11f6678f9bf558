#include "cli/help/tree.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

namespace cli::help {
namespace {

using ValueName = std::pair<std::string_view, std::string_view>;

/// Value names for text options whose own name would not do. The first match wins.
constexpr auto kTextValues = std::to_array<ValueName>({
    {"--set", "KEY=VALUE"},
    {"--bootstrap", "HOST:PORT"},
    {"--source", "HOST:PORT"},
    {"--against", "HOST:PORT"},
    {"--ca", "FILE"},
    {"--command-config", "FILE"},
    {"--config", "FILE"},
    {"--crl", "FILE"},
    {"--history", "FILE"},
    {"--notes", "FILE"},
    {"--plan", "FILE"},
    {"--password-file", "FILE"},
    {"--set-from", "FILE"},
    {"--write", "FILE"},
    {"--keep", "DIR"},
    {"--report", "PATH"},
    {"--delete", "KEY"},
    {"--header", "NAME=VALUE"},
    {"--feature", "NAME=LEVEL"},
    {"--since", "TIME"},
    {"--until", "TIME"},
    {"--key-separator", "TEXT"},
    {"--from", "POSITION"},
    {"--to", "POSITION"},
    {"--member-of", "NAME"},
    {"--owner", "USER"},
    {"--renewer", "USER"},
    {"--user-principal", "USER"},
    {"--on", "PLATFORM"},
    {"--with", "LINE"},
    {"--delegation-token", "ID"},
    {"--client-id", "ID"},
    {"--transactional-id", "ID"},
    {"--output", "FORMAT"},
});

constexpr auto kNumberValues = std::to_array<ValueName>({
    {"--timeout", "DURATION"},
    {"--lifetime", "DURATION"},
    {"--for", "DURATION"},
    {"--in", "DURATION"},
    {"--within", "SECONDS"},
    {"--open-for", "SECONDS"},
    {"--throttle", "BYTES"},
    {"--port", "PORT"},
    {"--from", "ID"},
    {"--to", "ID"},
    {"--node", "ID"},
    {"--producer", "ID"},
});

std::string value_name(std::string_view type, const Argument& option) {
    const bool is_number = type == "INT" || type == "UINT" || type == "FLOAT";
    if (!is_number && type != "TEXT" && !type.empty()) return std::string(type);
    const auto named = [&](const auto& table) -> std::string_view {
        for (const auto& [name, value] : table)
            if (option.has_name(name)) return value;
        return {};
    };
    const std::string_view known = is_number ? named(kNumberValues) : named(kTextValues);
    if (!known.empty()) return std::string(known);
    if (is_number) return "N";
    const std::string& name = option.names.back();
    if (name.ends_with("topics")) return "TOPIC";
    return absl::AsciiStrToUpper(name.substr(name.find_first_not_of('-')));
}

/// Omits floating-point limits, which exclude only implausible values.
void apply_check(std::string check, Argument& to) {
    constexpr std::string_view whole_numbers = "INT in [";
    if (check.starts_with('{') && check.ends_with('}')) {
        to.choices = absl::StrSplit(check.substr(1, check.size() - 2), ',');
    } else if (check.starts_with("from ")) {
        to.range = "at least" + check.substr(check.find(' '));
    } else if (const size_t at = check.find(whole_numbers); at != std::string::npos) {
        check = check.substr(at + whole_numbers.size());
        check.pop_back();
        const std::pair<std::string, std::string> limits = absl::StrSplit(check, " - ");
        to.range = limits.second == std::to_string(INT64_MAX)
                       ? "at least " + limits.first
                       : limits.first + " to " + limits.second;
    }
}

}  // namespace

bool Argument::has_name(std::string_view name) const {
    return std::find(names.begin(), names.end(), name) != names.end();
}

const Command* Command::command(std::string_view key) const {
    for (const Command& child : commands)
        if (child.name == key) return &child;
    return nullptr;
}

const Argument* Command::option(std::string_view key) const {
    for (const Argument& argument : options)
        if (argument.has_name(key)) return &argument;
    return nullptr;
}

void apply_type(std::string_view type, Argument& to) {
    const std::vector<std::string> parts = absl::StrSplit(std::string(type), ':');
    for (size_t i = 1; i < parts.size(); ++i) apply_check(parts[i], to);
    if (!to.names.empty()) to.value = value_name(parts.front(), to);
}

}  // namespace cli::help
