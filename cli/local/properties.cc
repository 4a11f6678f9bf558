#include "cli/local/properties.h"

#include <filesystem>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/terminal/files.h"
#include "common/base/file.h"
#include "common/config/server_properties.h"

namespace cli::local {
namespace {

/// Records the cluster's directory in the same file as the paths, so that both change at once.
constexpr std::string_view kOriginComment = "# Paths below this directory follow it if it moves: ";

/// Releases up to 0.3.0 wrote this for a single broker. The defaults have the same effect, but also
/// adapt when brokers are added.
constexpr const char* kSingleReplicaSettings =
    "# One broker holds the only replica of everything.\n"
    "default.replication.factor=1\n"
    "min.insync.replicas=1\n"
    "offsets.topic.replication.factor=1\n"
    "transaction.state.log.replication.factor=1\n"
    "transaction.state.log.min.isr=1\n";

std::string initial_properties(const BrokerFolder& folder, bool controller) {
    return absl::StrCat(
        "# One broker of a local cluster; `moldau local` adds its addresses when it starts it.\n"
        "# To change an option, edit this file, then `moldau local restart ",
        folder.id(), "`.\nprocess.roles=", controller ? "broker,controller" : "broker",
        "\nnode.id=", folder.id(), "\nlog.dirs=", folder.data_path(),
        "\n# Consumers start without waiting for more members.\n"
        "group.initial.rebalance.delay.ms=0\n");
}

/// The cluster directory that the paths in `properties` were written for.
std::string origin_of(const BrokerFolder& folder, const std::string& properties) {
    if (const size_t comment = properties.find(kOriginComment); comment != std::string::npos) {
        const size_t begin = comment + kOriginComment.size();
        const std::string path = properties.substr(begin, properties.find('\n', begin) - begin);
        return path.substr(0, path.rfind('/'));
    }
    // Releases up to 0.3.0 left only log.dirs to go by.
    const std::string suffix = BrokerFolder("", folder.id()).data_path();
    const std::string dirs = property_value(properties, "log.dirs");
    const std::string first = dirs.substr(0, dirs.find(','));
    if (!first.ends_with(suffix)) return folder.cluster_path();
    const BrokerFolder origin(first.substr(0, first.size() - suffix.size()), folder.id());
    std::error_code error;
    const bool chosen_by_user = std::filesystem::exists(first, error) &&
                                !std::filesystem::exists(origin.properties_path(), error);
    return chosen_by_user ? folder.cluster_path() : origin.cluster_path();
}

std::set<std::string> log_dirs_in(const std::string& properties) {
    const std::string all = property_value(properties, "log.dirs") + "," +
                            property_value(properties, "metadata.log.dir");
    std::set<std::string> out;
    for (const auto dir : absl::StrSplit(all, ',', absl::SkipWhitespace()))
        out.emplace(absl::StripAsciiWhitespace(dir));
    return out;
}

base::Status check_unshared(const BrokerFolder& copy, const std::string& properties,
                            const BrokerFolder& original) {
    for (const auto& theirs : log_dirs_in(base::read_file(original.properties_path()).value_or("")))
        for (const auto& ours : log_dirs_in(properties))
            if (is_same_file(ours, theirs))
                return base::precondition(absl::StrCat(
                    copy.cluster_path(), " is a copy of ", original.cluster_path(),
                    ", and both would write to ", ours,
                    "\nCopy that directory too, and name the copy in ", copy.properties_path()));
    return base::ok();
}

}  // namespace

std::string property_value(const std::string& properties, const std::string& key) {
    std::string out;
    if (const auto parsed = config::parse_properties(properties); parsed.ok())
        for (const config::Property& property : *parsed)
            if (property.key == key) out = property.value;
    return out;
}

std::string meta_property(const std::string& log_dir, const std::string& key) {
    return property_value(base::read_file(log_dir + "/meta.properties").value_or(""), key);
}

std::string rebase_paths(const std::string& properties, const std::string& from,
                         const std::string& to) {
    std::vector<std::pair<std::string, std::string>> replacements;
    for (const char* separator : {"=", ":", ",", " ", "\t"})
        replacements.emplace_back(absl::StrCat(separator, from, "/"),
                                  absl::StrCat(separator, to, "/"));
    return absl::StrReplaceAll(properties, replacements);
}

bool is_relocated(const BrokerFolder& folder) {
    const std::string properties = base::read_file(folder.properties_path()).value_or("");
    return !is_same_file(origin_of(folder, properties), folder.cluster_path());
}

base::Status write_properties(const BrokerFolder& folder, bool controller) {
    const std::string path = folder.properties_path();
    std::string before = initial_properties(folder, controller);
    if (std::filesystem::exists(path)) {
        ASSIGN_OR_RETURN(before, base::read_file(path));
    }
    const BrokerFolder origin(origin_of(folder, before), folder.id());
    std::string text = rebase_paths(before, origin.cluster_path(), folder.cluster_path());
    if (is_relocated(folder)) RETURN_IF_ERROR(check_unshared(folder, text, origin));
    absl::StrReplaceAll({{kSingleReplicaSettings, ""}}, &text);
    if (text.find(kOriginComment) == std::string::npos)
        text.insert(0, std::string(kOriginComment) + folder.cluster_path() + "/\n");
    return text == before ? base::ok() : write_file(path, text, secret_mode);
}

}  // namespace cli::local
