#include "common/config/differences.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace config {

namespace {

bool includes_family(DifferenceRow::Clients clients, ClientFamily family) {
    using enum DifferenceRow::Clients;
    if (clients == others)
        return family == ClientFamily::other || family == ClientFamily::early_cli;
    return clients == all || family == ClientFamily::librdkafka ||
           (clients == librdkafka_and_moldau && family == ClientFamily::moldau);
}

const char* clients_cell(DifferenceRow::Clients clients) {
    using enum DifferenceRow::Clients;
    if (clients == all) return "all";
    if (clients == others) return "all but librdkafka and gRPC";
    return clients == librdkafka ? "librdkafka" : "librdkafka, gRPC";
}

std::string test_cell(const DifferenceRow& row) {
    const auto split = row.test.find("::");
    return absl::StrCat("[test](../", std::string(row.test.substr(0, split)), " \"",
                        std::string(row.test.substr(split + 2)), "\")");
}

std::string option_cell(const DifferenceRow& row) {
    if (row.id) return "`disabled.differences`";
    return row.option.empty() ? "none" : std::string(row.option);
}

}  // namespace

ClientFamily client_family(std::string_view software_name, std::string_view software_version,
                           std::span<const std::string> names) {
    // 0.2.0 reports itself as 0.1.0.
    if (software_name == "moldau-cli" && software_version == "0.1.0")
        return ClientFamily::early_cli;
    const auto software = absl::AsciiStrToLower(
        absl::StrCat(std::string(software_name), " ", std::string(software_version)));
    const bool named = std::ranges::any_of(names, [&](const std::string& name) {
        return software.find(absl::AsciiStrToLower(name)) != std::string::npos;
    });
    return named ? ClientFamily::librdkafka : ClientFamily::other;
}

std::vector<std::string> switchable_differences() {
    std::vector<std::string> names;
    for (const auto& row : difference_rows())
        if (row.id) names.emplace_back(row.name);
    return names;
}

std::string differences_markdown() {
    std::string out =
        "| Name | What differs | Clients | Why | Shown by | Switched off by |\n"
        "|---|---|---|---|---|---|\n";
    for (const auto& row : difference_rows())
        absl::StrAppend(&out, "| `", std::string(row.name), "` | ", std::string(row.what), " | ",
                        clients_cell(row.clients), " | ", std::string(row.why), " | ",
                        test_cell(row), " | ", option_cell(row), " |\n");
    return out;
}

Differences::Differences(std::span<const std::string> disabled) {
    using enum ClientFamily;
    for (const auto& row : difference_rows()) {
        if (!row.id || std::ranges::find(disabled, row.name) != disabled.end()) continue;
        for (const auto family : {librdkafka, moldau, other, early_cli})
            if (includes_family(row.clients, family))
                by_family_[static_cast<size_t>(family)] |= bit(*row.id);
    }
}

}  // namespace config
