#include "broker/replicas/move_options.h"

#include <algorithm>

#include "common/config/balancer_options.h"
#include "common/config/view.h"

namespace broker {

replication::MoveOptions move_options(const metadata::Image& image, const Settings& settings) {
    const config::ConfigView configs(image, settings.id, settings.static_configs);
    replication::MoveOptions out{
        .bytes_per_s = std::max<int64_t>(configs.broker_int(config::log_dir_move_rate), 1),
        .balance = configs.broker_bool(config::balancer_enable),
        .max_usage_percent =
            static_cast<int>(configs.broker_int(config::balancer_max_disk_percent))};
    out.balancer_bytes_per_s =
        std::min(out.bytes_per_s, configs.broker_int(config::balancer_throttle));
    for (const auto& dir : settings.log_dirs)
        out.cordoned.push_back(config::is_cordoned(configs, dir));
    return out;
}

}  // namespace broker
