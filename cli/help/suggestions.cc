#include "cli/help/suggestions.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "common/base/options.h"

namespace cli::help {
namespace {

/// Names used by Kafka's tools, rpk and kubectl, each with our equivalent.
constexpr auto kSynonyms = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"ls", "list"},
    {"rm", "delete"},
    {"rm", "remove"},
    {"remove", "delete"},
    {"delete", "remove"},
    {"add", "create"},
    {"show", "describe"},
    {"get", "describe"},
    {"describe", "show"},
    {"describe", "status"},
    {"health", "status"},
    {"context", "profile"},
    {"reset", "seek"},
    {"reset-offsets", "seek"},
    {"brokers", "bootstrap"},
    {"broker-list", "bootstrap"},
    {"max-messages", "count"},
    {"num", "count"},
    {"offset", "from"},
    {"replicas", "replication-factor"},
});

/// The best match in `names`: a synonym, a near miss, or a name that extends or shortens `typed`.
std::string closest_name(const std::string& typed, const std::vector<std::string>& names) {
    const std::string word = absl::AsciiStrToLower(typed);
    for (const auto& [foreign, own] : kSynonyms)
        if (foreign == word && std::find(names.begin(), names.end(), own) != names.end())
            return std::string(own);
    const size_t max_distance = std::max<size_t>(word.size() < 5 ? 1 : 2, word.size() / 3);
    std::string found = base::nearest_name(word, {names.begin(), names.end()}, max_distance);
    if (!found.empty() || word.size() < 3) return found;
    for (const std::string& name : names)
        if (name.starts_with(word) || word.starts_with(name + "-")) return name;
    return "";
}

void collect_named(const Command& parent, const std::string& name, std::vector<std::string>& to) {
    for (const Command& child : parent.commands) {
        if (child.name == name) to.push_back(child.path);
        collect_named(child, name, to);
    }
}

}  // namespace

std::vector<std::string> similar_commands(const Command& root, const Command& parent,
                                          const std::string& word) {
    if (word == "help") return {parent.path + " --help"};
    if (word == "version") return {root.path + " --version"};
    std::vector<std::string> names;
    for (const Command& child : parent.commands) names.push_back(child.name);
    const std::string similar = closest_name(word, names);
    if (!similar.empty()) return {parent.command(similar)->path};
    std::vector<std::string> elsewhere;
    collect_named(root, word, elsewhere);
    return elsewhere;
}

std::string similar_option(const Command& command, const std::string& word) {
    std::vector<std::string> names;
    for (const Argument& option : command.options)
        for (const std::string& name : option.names)
            if (name.starts_with("--")) names.push_back(name.substr(2));
    const std::string bare = word.substr(std::min(word.find_first_not_of('-'), word.size()));
    const std::string similar = bare.size() < 2 ? "" : closest_name(bare, names);
    return similar.empty() ? "" : "--" + similar;
}

}  // namespace cli::help
