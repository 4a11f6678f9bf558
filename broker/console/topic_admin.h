#pragma once
#include <string>

#include "broker/console/session.h"

/// Changes of topics. `posted` is a JSON object with `topic`.
namespace broker::console {

/// With `partitions`, `replicas` and `configs` ({name: value}), or else the cluster's defaults.
void create_topic(const Session&, const std::string& posted, Reply);
/// `configs`: {name: value}, where null restores the default. Other options stay as they are.
void configure_topic(const Session&, const std::string& posted, Reply);
/// `partitions`: the new total.
void add_partitions(const Session&, const std::string& posted, Reply);

}  // namespace broker::console
