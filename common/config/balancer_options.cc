#include "common/config/balancer_options.h"

#include <algorithm>
#include <cstdint>

#include "common/config/view.h"

namespace config {

namespace {

std::string_view without_final_slashes(std::string_view path) {
    while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
    return path;
}

std::vector<base::Option> cluster_balancer_options() {
    using namespace base::option;
    return {
        boolean(balancer_enable, true,
                "Whether the controller moves replicas and leaders: to replace those of dead and "
                "leaving brokers, and to even out the load. The default is false in a cluster that "
                "was upgraded from a metadata.version below 9. See moldau balance."),
        int64(balancer_settle_ms, 30'000,
              "How long all brokers must have been up before the balancer evens out their load, "
              "and how long an emptied leaving broker must be down before it is unregistered.")
            .at_least(0),
        int64(balancer_failure_timeout_ms, 900'000,
              "How long a broker must be down, or a log offline, before the balancer replaces its "
              "replicas. -1: never.")
            .at_least(-1),
        int32(balancer_max_moves, 8,
              "Maximum number of replicas that the balancer copies to or from one broker at a "
              "time.")
            .between(int64_t{1}, int64_t{1000}),
        int64(balancer_throttle, int64_t{50} << 20,
              "Bytes per second that a broker sends, and receives, for the balancer's moves. The "
              "rate at which producers write to the moving partitions is added to it.")
            .at_least(1024),
        int32(balancer_max_disk_percent, 80,
              "The balancer moves replicas off a disk that is fuller than this, and fills no disk "
              "beyond it to even out the load.")
            .between(int64_t{10}, int64_t{100}),
    };
}

}  // namespace

std::vector<base::Option> balancer_options() {
    using namespace base::option;
    using enum base::OptionScope;
    std::vector<base::Option> all = {
        list(cordoned_log_dirs, "",
             "Log directories that get no new replicas, or * for the whole broker. While the "
             "balancer is on, the broker moves replicas from such directories to its others.")
            .in(broker),
        int64(log_dir_move_rate, INT64_MAX,
              "Bytes per second at which this broker moves replicas between its log directories.")
            .at_least(0)
            .in(cluster),
        boolean(broker_leaving, false,
                "Whether this broker is being removed: it gets no new replicas, and the balancer "
                "moves its replicas to others. It can't be set at start, and outlives restarts. "
                "See moldau cluster resize.")
            .in(broker)
            .own(),
        boolean(broker_stop_approved, false,
                "Whether this broker may stop now. The controller accepts true only if all brokers "
                "that have it can stop together. It can't be set at start, and the next start "
                "resets it. See moldau broker drain.")
            .in(broker)
            .own(),
    };
    for (auto& option : cluster_balancer_options())
        all.push_back(std::move(option).in(cluster).own());
    return all;
}

bool is_cordoned(const ConfigView& configs, std::string_view log_dir) {
    return std::ranges::any_of(configs.broker_list(cordoned_log_dirs), [&](const std::string& dir) {
        return dir == all_log_dirs || without_final_slashes(dir) == without_final_slashes(log_dir);
    });
}

}  // namespace config
