#pragma once
#include <chrono>
#include <optional>

#include "cli/terminal/command.h"

// Options shared by several commands.
namespace cli {

struct Configuration;
struct BackupChoice;
struct Pace;

/// --config and --set.
void add_configuration_options(CLI::App& command, Configuration& to);
/// --from, and the options of the configuration.
void add_bucket_options(CLI::App& command, BackupChoice& to);
/// --throttle, --wait and --within.
void add_pace_options(CLI::App& command, Pace& to);

/// For waits that may take hours: --timeout limits them only if it is given. By default they last
/// as long as the cluster responds.
class WaitLimit {
  public:
    /// `command` has --timeout already.
    void attach(CLI::App& command);
    std::optional<std::chrono::steady_clock::time_point> end(const Common&) const;

  private:
    const CLI::Option* timeout_ = nullptr;
};

}  // namespace cli
