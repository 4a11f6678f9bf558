#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/lab/cluster/watch.h"
#include "cli/lab/faults/target.h"
#include "common/base/status.h"

namespace lab {

/// Whether the text is safe in a shell command without quoting. Host and container names are
/// untrusted.
bool is_shell_safe(std::string_view text);

/// Runs the brokers of an external cluster in containers, in pods or by `moldau local`. It maps
/// each broker to its name there, and each action to a shell command.
class Platform {
  public:
    using Names = std::map<int32_t, std::string>;  // by broker id

    /// Accepts docker, podman, kubernetes[:NAMESPACE] or local[:DIR]; otherwise kInvalidArgument.
    static base::Result<Platform> parse(const std::string& text);

    const std::string& text() const { return text_; }
    /// The directory of the local cluster; empty on other platforms.
    const std::string& local_path() const { return local_path_; }
    /// The command whose output names() parses.
    std::string list_command() const;
    /// Finds each broker's container or pod by its advertised address. kFailedPrecondition: none or
    /// several match, so a fault might hit the wrong one; or the match can't be restarted.
    base::Result<Names> names(const std::vector<Watch::Broker>&, const std::string& output) const;
    /// A shell command, with {name} and {other_name} as placeholders for the results of names().
    /// kFailedPrecondition, with the reason: the platform does not support the action.
    base::Result<std::string> command(FaultAction) const;
    /// Whether it replaces a terminated broker automatically, perhaps too quickly to be observed.
    bool replaces_ended() const { return pods_; }

  private:
    std::string text_;
    std::string program_;  // including the options of every call
    std::string local_path_;
    bool pods_ = false;
};

}  // namespace lab
