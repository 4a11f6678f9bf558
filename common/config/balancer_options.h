#pragma once
#include <string_view>
#include <vector>

#include "common/base/options.h"

namespace config {

class ConfigView;

inline constexpr const char* balancer_enable = "balancer.enable";
inline constexpr const char* balancer_settle_ms = "balancer.settle.ms";
inline constexpr const char* balancer_failure_timeout_ms = "balancer.broker.failure.timeout.ms";
inline constexpr const char* balancer_max_moves = "balancer.max.concurrent.moves";
inline constexpr const char* balancer_throttle = "balancer.throttle.bytes.per.second";
inline constexpr const char* balancer_max_disk_percent = "balancer.max.disk.usage.percent";
/// This option belongs to a topic.
inline constexpr const char* balancer_mode = "balancer.mode";

// These options belong to one broker.
inline constexpr const char* cordoned_log_dirs = "cordoned.log.dirs";
inline constexpr const char* broker_leaving = "broker.leaving";
inline constexpr const char* broker_stop_approved = "broker.stop.approved";
inline constexpr const char* log_dir_move_rate = "replica.alter.log.dirs.io.max.bytes.per.second";

/// The value of cordoned.log.dirs that cordons the whole broker.
inline constexpr const char* all_log_dirs = "*";

/// The rows of broker_options() for moving replicas.
std::vector<base::Option> balancer_options();

/// Whether cordoned.log.dirs lists the directory, or is `*`.
bool is_cordoned(const ConfigView&, std::string_view log_dir);

}  // namespace config
