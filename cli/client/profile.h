#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/client/properties.h"
#include "common/base/status.h"

namespace cli {

/// The reserved name that selects no profile.
inline constexpr std::string_view kNoProfile = "none";
inline constexpr const char* kProfileVariable = "MOLDAU_PROFILE";
inline constexpr const char* kBootstrapKey = "bootstrap.servers";

/// A user's named clusters. Each is a file of client properties, profiles/NAME.properties, that
/// only its owner can read; the file `current-profile` names the one in use.
class Profiles {
  public:
    /// Uses $XDG_CONFIG_HOME/moldau or ~/.config/moldau; empty if neither variable is set.
    Profiles();

    std::vector<std::string> names() const;
    std::string path(const std::string& name) const;
    /// A kNotFound lists the existing profiles.
    base::Result<ClientProperties> read(const std::string& name) const;
    base::Status write(const std::string& name, const ClientProperties& properties) const;
    /// Removing the current profile leaves none selected.
    base::Status remove(const std::string& name) const;

    /// The profile selected by MOLDAU_PROFILE, or else by use(); empty if none. It may not exist.
    base::Result<std::string> active() const;
    /// Also accepts kNoProfile.
    base::Status use(const std::string& name) const;

  private:
    base::Status check_exists(const std::string& name) const;
    base::Result<std::string> current() const;
    std::string current_path() const { return folder_ + "/current-profile"; }

    std::string folder_;
};

/// The connection options on a command line, without those from the environment.
struct ConnectionFlags {
    std::optional<std::string> bootstrap;
    std::optional<std::string> command_config;
    std::optional<std::string> profile;
    /// The command is destructive or concerns this machine, so only --profile selects a profile.
    bool explicit_only = false;
    /// --registry or its variable names a schema registry, which would get the profile's password.
    bool names_registry = false;
    /// --self: the node's configuration has the address.
    bool own_node = false;
};

struct ClusterTarget {
    std::string bootstrap;       // empty: the default
    std::string command_config;  // empty: none
    std::string profile;         // empty: none is used
    bool is_local = false;       // the cluster in the working directory
};

/// Chooses the cluster from the flags, the environment and the profiles. An implicit profile is
/// never combined with other addresses, so its password is never sent to another cluster.
base::Result<ClusterTarget> choose_target(const ConnectionFlags& flags);

}  // namespace cli
