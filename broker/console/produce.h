#pragma once
#include <string>

#include "broker/console/session.h"

namespace broker::console {

/// Produces one message, with acks=all. `body` is JSON: topic, partition (null: chosen as by the
/// Java client), key, value (null or base64) and headers (a list of {key, value}).
void produce(const Session&, const std::string& body, Reply);

/// Produces a copy of a message with the same key, value and headers. `body` is JSON: topic,
/// partition and offset of the original, to_topic, to_partition (null: chosen by the key), and
/// timestamp (null: that of the original).
void copy_message(const Session&, const std::string& body, Reply);

}  // namespace broker::console
