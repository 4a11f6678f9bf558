#pragma once
#include <string>

#include "broker/console/session.h"

/// Routes that change topics. `posted` is a JSON object with `topic`.
namespace broker::console {

/// `partitions`, `replicas` and `configs` ({name: value}) are optional; the cluster's defaults
/// apply.
void create_topic(const Session&, const std::string& posted, Reply);
/// `configs`: {name: value}, where null restores the default. Other options stay as they are.
void configure_topic(const Session&, const std::string& posted, Reply);
/// `partitions`: the new total.
void add_partitions(const Session&, const std::string& posted, Reply);

}  // namespace broker::console
