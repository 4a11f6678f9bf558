#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "cli/client/properties.h"

namespace cli {

/// The name that stands for no profile.
inline constexpr std::string_view kNoProfile = "none";
inline constexpr const char* kProfileVariable = "MOLDAU_PROFILE";
inline constexpr const char* kBootstrapKey = "bootstrap.servers";

/// A user's named clusters. Each is a file of client properties, profiles/NAME.properties, that
/// only its owner can read; the file `current-profile` names the one in use.
class Profiles {
  public:
    /// In $XDG_CONFIG_HOME/moldau or ~/.config/moldau; there are none if neither variable is set.
    Profiles();

    std::vector<std::string> names() const;
    std::string path(const std::string& name) const;
    /// kNotFound names those that exist.
    base::Result<ClientProperties> read(const std::string& name) const;
    base::Status write(const std::string& name, const ClientProperties& properties) const;
    /// If it is the current one, none is afterwards.
    base::Status remove(const std::string& name) const;

    /// As MOLDAU_PROFILE says, or else `use`; empty if there is none. It may not exist.
    base::Result<std::string> active() const;
    /// Also kNoProfile.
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
    /// The command breaks things or is about this machine: only --profile selects one.
    bool explicit_only = false;
};

struct ClusterTarget {
    std::string bootstrap;       // empty: the default
    std::string command_config;  // empty: none
    std::string profile;         // empty: none is used
};

/// Where a command connects, by its flags, the environment and the profiles. A profile that no flag
/// names is not used together with other addresses, so its password never goes to another cluster.
base::Result<ClusterTarget> choose_target(const ConnectionFlags& flags);

}  // namespace cli
