#include "cli/commands/common/options.h"

#include <cstdint>

#include "cli/backups/backup_choice.h"
#include "cli/node/configuration.h"
#include "cli/partitions/carry_out.h"

namespace cli {

void add_configuration_options(CLI::App& command, Configuration& to) {
    command.add_option("--config", to.file,
                       "A server.properties file (default: environment variables alone)");
    each_once(command.add_option("--set", to.set,
                                 "KEY=VALUE over file and environment, any number of times"));
    command.add_option("--set-from", to.set_from,
                       "A properties file whose lines count as --set, after those: for secrets");
}

void add_bucket_options(CLI::App& command, BackupChoice& to) {
    command
        .add_option("--from", to.url, "The bucket.url of the cluster that has taken the backups")
        ->type_name("URL");
    command
        .add_option("--from-config", to.store_file,
                    "A properties file with that cluster's bucket.* options, if its store differs")
        ->type_name("FILE");
    each_once(
        command.add_option("--from-set", to.store_options,
                           "KEY=VALUE for that store alone, such as bucket.region=eu-west-1"));
    add_configuration_options(command, to.configuration);
}

void add_pace_options(CLI::App& command, Pace& to) {
    command
        .add_option("--throttle", to.throttle,
                    "Bytes per second that each broker may send and receive for it; waits, and "
                    "removes the throttle at the end")
        ->check(CLI::Range(int64_t{1}, INT64_MAX));
    command.add_flag("--wait", to.wait, "Until all partitions are moved");
    command.add_option("--within", to.within_seconds, "Seconds to wait for that; then exit code 4")
        ->check(CLI::PositiveNumber);
}

void WaitLimit::attach(CLI::App& command) {
    timeout_ = command.get_option("--timeout")
                   ->description(
                       "Seconds until it gives up with exit code 4; the default limits each "
                       "request, not the wait");
}

std::optional<std::chrono::steady_clock::time_point> WaitLimit::end(const Common& common) const {
    return timeout_->count() > 0 ? std::optional(common.deadline()) : std::nullopt;
}

}  // namespace cli
