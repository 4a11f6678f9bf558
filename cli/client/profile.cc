#include "cli/client/profile.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "cli/terminal/files.h"
#include "common/base/contains.h"
#include "common/base/text_file.h"
#include "common/config/property_text.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kProfileExtension = ".properties";

std::string variable_or_empty(const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr ? "" : value;
}

bool is_profile_name(const std::string& name) {
    constexpr size_t max_size = 100;
    const auto allowed = [](char c) {
        return absl::ascii_isalnum(c) || c == '.' || c == '_' || c == '-';
    };
    return !name.empty() && name.size() <= max_size && absl::ascii_isalnum(name.front()) &&
           name != kNoProfile && std::ranges::all_of(name, allowed);
}

base::Status remove_profile_file(const std::string& path) {
    std::error_code error;
    fs::remove(path, error);
    return error ? base::internal("can't delete " + path + ": " + error.message()) : base::ok();
}

/// The profile of a command without --profile; empty for none.
base::Result<std::string> implied_profile(const ConnectionFlags& flags, const Profiles& profiles) {
    if (flags.explicit_only || flags.bootstrap) return std::string();
    if (variable_or_empty("MOLDAU_BROKERS").empty()) return profiles.active();
    const std::string name = variable_or_empty(kProfileVariable);
    if (name.empty() || name == kNoProfile) return std::string();
    return base::invalid(
        "both MOLDAU_PROFILE and MOLDAU_BROKERS are set\nUnset one of them, or choose the cluster "
        "with --profile or -b.");
}

}  // namespace

Profiles::Profiles() {
    const std::string config = variable_or_empty("XDG_CONFIG_HOME");
    const std::string home = variable_or_empty("HOME");
    if (config.starts_with('/')) folder_ = config + "/moldau";
    else if (!home.empty()) folder_ = home + "/.config/moldau";
}

std::vector<std::string> Profiles::names() const {
    std::vector<std::string> out;
    if (folder_.empty()) return out;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(folder_ + "/profiles", error))
        if (entry.path().extension() == kProfileExtension && is_profile_name(entry.path().stem()))
            out.push_back(entry.path().stem());
    std::ranges::sort(out);
    return out;
}

std::string Profiles::path(const std::string& name) const {
    return folder_ + "/profiles/" + name + kProfileExtension;
}

base::Status Profiles::check_exists(const std::string& name) const {
    const auto all = names();
    if (base::contains(all, name)) return base::ok();
    const std::string others = all.empty() ? "" : "; there are: " + absl::StrJoin(all, ", ");
    return base::not_found("there is no profile '" + name + "'" + others +
                           "\nTo create one: moldau profile create NAME -b HOST:PORT");
}

base::Result<ClientProperties> Profiles::read(const std::string& name) const {
    RETURN_IF_ERROR(check_exists(name));
    ASSIGN_OR_RETURN(ClientProperties out, read_client_properties(path(name)));
    if (out[kBootstrapKey].empty())
        return base::invalid(path(name) + " has no bootstrap.servers\nAdd a line such as " +
                             "bootstrap.servers=kafka-1:9092.");
    return out;
}

base::Status Profiles::write(const std::string& name, const ClientProperties& properties) const {
    if (!is_profile_name(name))
        return base::invalid("'" + name +
                             "' can't be the name of a profile\nUse up to 100 letters, digits, "
                             "'.', '_' and '-', a letter or digit first. 'none' is reserved.");
    if (folder_.empty())
        return base::precondition("there is no place for profiles\nSet HOME or XDG_CONFIG_HOME.");
    const std::string folder = folder_ + "/profiles";
    std::error_code error;
    if (fs::create_directories(folder, error)) fs::permissions(folder, fs::perms::owner_all, error);
    if (error) return base::internal("can't create " + folder + ": " + error.message());
    std::string text;
    for (const auto& [key, value] : properties) text += config::property_line(key, value);
    return write_file(path(name), text, secret_mode);
}

base::Status Profiles::remove(const std::string& name) const {
    RETURN_IF_ERROR(check_exists(name));
    ASSIGN_OR_RETURN(const std::string in_use, current());
    if (in_use == name) RETURN_IF_ERROR(remove_profile_file(current_path()));
    return remove_profile_file(path(name));
}

base::Result<std::string> Profiles::current() const {
    std::error_code error;
    if (folder_.empty() || !fs::exists(current_path(), error)) return std::string();
    return base::read_first_line(current_path());
}

base::Result<std::string> Profiles::active() const {
    const std::string name = variable_or_empty(kProfileVariable);
    if (name.empty()) return current();
    return name == kNoProfile ? std::string() : name;
}

base::Status Profiles::use(const std::string& name) const {
    if (name == kNoProfile)
        return folder_.empty() ? base::ok() : remove_profile_file(current_path());
    RETURN_IF_ERROR(read(name).status());
    return write_file(current_path(), name + "\n", secret_mode);
}

base::Result<ClusterTarget> choose_target(const ConnectionFlags& flags) {
    ClusterTarget out{variable_or_empty("MOLDAU_BROKERS"),
                      variable_or_empty("MOLDAU_COMMAND_CONFIG"), ""};
    const Profiles profiles;
    if (!flags.profile) {
        ASSIGN_OR_RETURN(out.profile, implied_profile(flags, profiles));
        if (flags.names_registry && !out.profile.empty())
            return base::invalid(
                "the profile '" + out.profile +
                "' is in use, but --registry or MOLDAU_REGISTRY names another address\n"
                "To send the profile's credentials there, add --profile " +
                out.profile + ". Otherwise add --profile none.");
    } else if (flags.profile->empty()) {
        return base::invalid("--profile is empty\nName a profile, or none.");
    } else if (*flags.profile != kNoProfile) {
        out.profile = *flags.profile;
    }
    if (!out.profile.empty()) {
        ASSIGN_OR_RETURN(const ClientProperties properties, profiles.read(out.profile));
        out.bootstrap = properties.at(kBootstrapKey);
        if (flags.profile || out.command_config.empty())
            out.command_config = profiles.path(out.profile);
    }
    out.bootstrap = flags.bootstrap.value_or(out.bootstrap);
    out.command_config = flags.command_config.value_or(out.command_config);
    return out;
}

}  // namespace cli
