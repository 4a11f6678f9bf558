#pragma once
#include <functional>
#include <map>
#include <string>

#include "common/base/status.h"
#include "common/metadata/image.h"

/// The cluster as its metadata has it, for scripts, as JSON.
namespace broker::monitor {

/// "serving", "drained", "stopping" or "fenced".
const char* state_of(const metadata::Image&, const metadata::Broker&);

/// Its brokers, who decides, and in sums how it does.
std::string cluster_json(const metadata::Image&, const config::Configs& static_configs,
                         int32_t controller);

/// Partitions in the order of their names, with `next` if there are more: `after` takes it.
/// `query` may have `topic`, `state` (offline, under-min-isr or under-replicated), `after`, and
/// `limit`, of which 1,000 is the default and the most. kInvalidArgument for anything else. Topics
/// that `sees` says no to are left out.
using Sees = std::function<bool(const std::string& topic)>;
base::Result<std::string> partitions_json(
    const metadata::Image&, const config::Configs& static_configs,
    const std::map<std::string, std::string>& query,
    const Sees& sees = [](const std::string&) { return true; });

/// Whether a broker can be taken down now, and if not, what blocks it: with the first 1,000
/// partitions.
struct RestartAnswer {
    bool can_restart = false;
    std::string json;
};
RestartAnswer restart_json(const metadata::Image&, const config::Configs& static_configs,
                           base::BrokerId);

}  // namespace broker::monitor
